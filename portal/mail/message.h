/* Formats a mail as RFC 5322 text. Subject and body are encoded, so no text of a user can add a
 * header, a recipient or markup. */
#ifndef PORTAL_MAIL_MESSAGE_H
#define PORTAL_MAIL_MESSAGE_H

struct arena;
struct txn;

struct mail {
	const char *from; /* both addresses have passed email_is_valid */
	const char *to;
	const char *subject;
	const char *body;
};

/* Returns the headers and the body, with CRLF line endings. All but the addresses is ASCII. */
const char *message_text(struct txn *t, const struct mail *m);

/* Replaces control characters with spaces, so that the text stays on one line. */
const char *message_inline(struct arena *a, const char *text);

/* Prefixes each line with "> ", so that a user's text cannot be mistaken for the portal's. */
const char *message_quote(struct arena *a, const char *text);

#endif
