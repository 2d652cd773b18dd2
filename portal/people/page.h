/* The few pages of the sign-in: plain HTML without scripts, and redirects. */
#ifndef PORTAL_PEOPLE_PAGE_H
#define PORTAL_PEOPLE_PAGE_H

#include "lib/base/attr.h"

struct arena;
struct txn;

/* Responds with a page that has the title as its heading, followed by the HTML. */
void page_reply(struct txn *t, int status, const char *title, const char *html);

/* Responds with an error page that has the message and a link to sign in again. */
void page_refuse(struct txn *t, int status, const char *fmt, ...) PRINTF_LIKE(3, 4);

/* Redirects with 303, which the browser follows with a GET. */
void page_redirect(struct txn *t, const char *url);

/* Escapes text for element content and for attributes in double quotes. */
const char *html_text(struct arena *a, const char *text);

/* Returns `to` if it is a path on the portal, and otherwise "/". This prevents open redirects after
 * the sign-in. */
const char *page_own_path(const char *to);

#endif
