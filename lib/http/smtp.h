/* Sends mail by libcurl's SMTP, on one connection.
 *
 * Calls block, also in a fiber: libcurl waits for the server's last reply even in a multi handle.
 */
#ifndef LIB_HTTP_SMTP_H
#define LIB_HTTP_SMTP_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct err;
struct smtp;

/* Texts are borrowed as long as the client lives. */
struct smtp_options {
	const char *url; /* smtps://, or smtp://, which requires STARTTLS */
	bool without_tls;
	const char *ca;	  /* PEM: trusted beside the system's certificates; NULL: none */
	const char *user; /* NULL: no authentication */
	const char *password;
	int timeout_ms; /* of one mail */
};

struct smtp *smtp_new(const struct smtp_options *o);
void smtp_auto(struct smtp **s);

/* message: headers and body, with CRLF.
 * ERR_INVALID: the server refused this mail for good. ERR_LIMIT: it asks to send this mail later.
 * ERR_UNAVAILABLE: it takes no mail now. */
bool smtp_send(struct smtp *s, const char *from, const char *to, const char *message,
	struct err *err) MUST_CHECK;

#endif
