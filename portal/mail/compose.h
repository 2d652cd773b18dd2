/* Turns notices and deprecated APIs into mails, in a transaction of its own (ADR 108).
 *
 * Mail goes only to addresses that the OpenID provider has verified, or that the administrator has
 * configured. An application's contact is neither.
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
