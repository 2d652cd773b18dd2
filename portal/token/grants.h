/* Remembers which scopes an OAuth client's tokens have, so that they end when the application loses
 * one of them.
 *
 * Gateways verify a token without asking the portal, and its holder chooses a lifetime of up to 30
 * days. The portal does not store tokens. Instead, client_key.grants has the scopes that any token
 * has had at each API, until all of the client's tokens are revoked.
 */
#ifndef PORTAL_TOKEN_GRANTS_H
#define PORTAL_TOKEN_GRANTS_H

#include "portal/core/application.h"

struct txn;

/* Records a new token with the result of claims_scope, for the APIs (struct subscribed *). Only the
 * first token with a scope at an API replaces k->grants. */
void grants_record(
	struct txn *t, struct client_key *k, const struct vec *apis, const char *granted);

/* Returns whether an API now denies a recorded scope to the owner. May request a read (see txn.h).
 */
bool grants_are_outdated(struct txn *t, const struct application *app, enum key_type type);

#endif
