/* Ending tokens for APIs before their time. Gateways hear of it within seconds, see live.c.
 */
#ifndef PORTAL_TOKEN_REVOCATION_REVOKE_H
#define PORTAL_TOKEN_REVOCATION_REVOKE_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* All access tokens that the key has got; new ones are good. To be called, too, before an
 * application is deleted, and when a subscription is blocked or removed: tokens name the
 * subscriptions of their time. Changes app, which the caller writes. False: return at once. */
bool client_tokens_revoke(struct txn *t, struct application *app, enum key_type type) MUST_CHECK;

/* Secret number i of the key, and the tokens that were fetched with it. Otherwise the same. */
bool client_secret_revoke(
	struct txn *t, struct application *app, enum key_type type, size_t i) MUST_CHECK;

#endif
