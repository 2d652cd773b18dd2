/* Revokes access tokens. Gateways learn of a revocation within seconds (see live.c). Both functions
 * change the application, which the caller must write. They return false if the handler must return
 * (see txn.h). */
#ifndef PORTAL_TOKEN_REVOCATION_REVOKE_H
#define PORTAL_TOKEN_REVOCATION_REVOKE_H

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* Revokes all access tokens that were issued for the key so far. Also call it before an application
 * is deleted and when a subscription is blocked or removed, because tokens list the subscriptions
 * that existed when they were issued. */
bool client_tokens_revoke(struct txn *t, struct application *app, enum key_type type) MUST_CHECK;

/* Revokes the key's secret at index i, its tokens, and those of the secrets that the key no longer
 * lists, because their owner has no other way to revoke them. */
bool client_secret_revoke(
	struct txn *t, struct application *app, enum key_type type, size_t i) MUST_CHECK;

#endif
