/* Composes mails for the notices that request handlers have queued (notice.h), and for newly
 * deprecated APIs. This runs in its own transaction (ADR 108).
 *
 * Mail goes only to addresses that the OpenID provider has verified or the administrator has
 * configured. An application's contact address is unverified, so it gets no mail.
 */
#ifndef PORTAL_MAIL_COMPOSE_H
#define PORTAL_MAIL_COMPOSE_H

#include "lib/base/vec.h"
#include "portal/mail/settings.h"

struct json;
struct txn;

struct mailing {
	struct mail_settings settings;
	struct vec mails;      /* struct mail *; none without a server, or with invalid settings */
	bool lacks_publishers; /* an approval request had no recipient */
};

/* Composes the mails for a list of notices. They may be sent once the transaction has ended with
 * status 204. */
void mail_compose(struct txn *t, const struct json *notices, struct mailing *ret);

#endif
