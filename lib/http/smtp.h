/* Sends mail over a single SMTP connection, using libcurl.
 *
 * Calls block even in a fiber, because libcurl waits for the server's last reply even in a multi
 * handle.
 */
#ifndef LIB_HTTP_SMTP_H
#define LIB_HTTP_SMTP_H

#include "lib/base/attr.h"

struct err;
struct smtp;

/* The strings are not copied, so they must outlive the client. */
struct smtp_options {
	const char *url; /* smtps://, or smtp://, which requires STARTTLS */
	bool without_tls;
	const char *ca;	  /* PEM certificates to trust besides the system's, or NULL */
	const char *user; /* NULL disables authentication */
	const char *password;
	int timeout_ms; /* for each mail */
};

struct smtp *smtp_new(const struct smtp_options *o);
void smtp_auto(struct smtp **s);

/* Sends one mail. `message` contains the headers and the body, with CRLF line endings. Fails with
 * ERR_INVALID if the server rejects this mail permanently, with ERR_LIMIT if it defers this mail,
 * and with ERR_UNAVAILABLE if it accepts no mail at present. */
bool smtp_send(struct smtp *s, const char *from, const char *to, const char *message,
	struct err *err) MUST_CHECK;

#endif
