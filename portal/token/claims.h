/* What tokens say about an application: who owns it, and which APIs it may call.
 */
#ifndef PORTAL_TOKEN_CLAIMS_H
#define PORTAL_TOKEN_CLAIMS_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/vec.h"
#include "portal/core/application.h"

struct entry;
struct json;
struct txn;

/* An API that the application may call. */
struct subscribed {
	const struct entry *api;
	const struct subscription *subscription;
};

/* struct subscribed *: the active subscriptions to APIs that resources name (const char *: URLs;
 * NULL or empty: to all), the newest first. */
struct vec claims_apis(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources);

/* The words of scope that those APIs declare, if they need no group or one of the owner's; with the
 * word that all tokens of applications have. */
const char *claims_scope(
	struct txn *t, const struct client_key *k, const struct vec *apis, const char *scope);

/* The result of claims_scope for a token response. Clients such as oauthlib refuse scopes that they
 * did not request, so the common word is left out if the request names only others. */
const char *claims_response_scope(struct txn *t, const char *granted, const char *requested);

/* All claims but scope, aud, iat, exp and jti; as many subscriptions as fit into max_bytes. */
struct json *claims_of(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources, size_t max_bytes);

/* The issuer of all tokens. */
const char *claims_issuer(const struct txn *t);

#endif
