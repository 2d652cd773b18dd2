/* A mail as RFC 5322 text. Subject and body are encoded, so no text of a user can add a header, a
 * recipient or markup. */
#ifndef PORTAL_MAIL_MESSAGE_H
#define PORTAL_MAIL_MESSAGE_H

struct arena;
struct txn;

struct mail {
	const char *from; /* both have passed email_is_valid */
	const char *to;
	const char *subject;
	const char *body;
};

/* Headers and body in ASCII, but for the addresses, with CRLF. */
const char *message_text(struct txn *t, const struct mail *m);

/* A name for use within a line: control characters become spaces. */
const char *message_inline(struct arena *a, const char *text);

/* Each line begins with "> ", so that a reader does not take it for the portal's own. */
const char *message_quote(struct arena *a, const char *text);

#endif
