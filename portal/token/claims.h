/* The claims that describe an application: who owns it, and which APIs it may call. */
#ifndef PORTAL_TOKEN_CLAIMS_H
#define PORTAL_TOKEN_CLAIMS_H

#include <stddef.h>

#include "lib/base/vec.h"
#include "portal/core/application.h"

struct caller;
struct entry;
struct json;
struct txn;

/* A resource (RFC 8707) is the URL of an API, or this prefix and its id. */
#define RESOURCE_ID_PREFIX "urn:uuid:"

/* An API that the application may call. */
struct subscribed {
	const struct entry *api;
	const struct subscription *subscription;
};

/* Returns the active subscriptions (struct subscribed *) by rank, and within a rank newest first.
 * If `resources` has URLs (const char *), only the subscriptions to those APIs are returned. */
struct vec claims_apis(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources);

/* Works like claims_apis, for the subscriptions that only a publisher's block keeps out. */
struct vec claims_blocked_apis(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources);

/* Returns the groups (const char *) in the owner's binding, or the group of a team. */
struct vec claims_owner_groups(struct txn *t, const struct application *app, enum key_type type);

/* Returns whether one of the APIs (struct subscribed *) declares the scope. */
bool claims_scope_is_declared(const struct vec *apis, const char *name);

/* Returns whether an item of entry.scopes is for every subscriber, whatever the portal's settings
 * are. */
bool claims_scope_is_free(const struct json *scope);

/* Returns whether the API declares the scope, and withholds it from an owner, of whom only the name
 * and the groups are read. A scope without groups is for the API's publishers and for the setting
 * unlistedScopeGroups. This function and the next may request a read of that setting (see txn.h).
 */
bool claims_scope_is_denied(
	struct txn *t, const struct caller *owner, const struct entry *e, const char *name);

/* Returns the granted scopes. A requested scope is granted if one of the APIs declares it, and none
 * denies it to the owner. Every token also gets "am_application_scope".
 * A token without another scope gets "default", unless an API restricts that name, too. */
const char *claims_scope(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *apis, const char *scope);

/* Returns the APIs that a JWT with the result of claims_scope may list. If a scope was granted,
 * this omits the APIs that do not run, because they may restrict that scope once they do. */
struct vec claims_apis_with_scope(struct txn *t, const struct vec *apis, const char *granted);

/* Adapts the result of claims_scope for a token response. Clients such as oauthlib refuse scopes
 * that they did not request, so "am_application_scope" is left out if the request names only
 * others. */
const char *claims_response_scope(struct txn *t, const char *granted, const char *requested);

/* Returns all claims except scope, aud, iat, exp and jti, with as many of the APIs as fit into
 * max_bytes. */
struct json *claims_of(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *apis, size_t max_bytes);

/* Returns the issuer of all tokens. */
const char *claims_issuer(const struct txn *t);

#endif
