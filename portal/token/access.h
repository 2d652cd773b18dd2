/* Access tokens for APIs: JSON Web Tokens signed by the installation, or opaque texts, depending on
 * the application's token type. docs/reference/portal-tokens.md lists the claims. */
#ifndef PORTAL_TOKEN_ACCESS_H
#define PORTAL_TOKEN_ACCESS_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"
#include "portal/core/application.h"
#include "portal/token/lifetime.h"

struct json;
struct txn;

#define ACCESS_AUDIENCE "http://org.wso2.apimgt/gateway"

enum {
	ACCESS_MAX_BYTES = 8 * 1024, /* gateways refuse headers of more than 16 kB */
};

struct access_token {
	const char *text;
	const char *scope;
	int64_t expires_in_s;
};

/* Issues a token for the application's subscriptions, as far as they fit into ACCESS_MAX_BYTES.
 * `scope` is a space-separated list or NULL, and claims_scope decides which scopes are granted.
 * The caller must write the application. Returns false if the handler must return (see txn.h). */
bool access_token_issue(struct txn *t, struct application *app, enum key_type type,
	const char *scope, struct access_token *ret) MUST_CHECK;

struct access_request {
	const char *scope;
	/* The URLs (const char *) of the APIs that the token is for (RFC 8707). Empty means all. */
	struct vec resources;
	int64_t life_s; /* 0 for the key's default lifetime */
	/* The serial number of a client secret, or 0 for key_current_generation. The token does not
	 * outlast the secret's present expiry, and is revoked with it. */
	int64_t generation;
};

/* Works like access_token_issue, with all the options of a token request. This function writes
 * the application itself, in the rare case that it has changed. */
bool access_token_issue_for(struct txn *t, const struct application *app, enum key_type type,
	const struct access_request *request, struct access_token *ret) MUST_CHECK;

/* Returns whether the application has a subscription to the API that the URL names. */
bool access_has_resource(
	struct txn *t, const struct application *app, enum key_type type, const char *url);

/* Returns the claims of a signed or opaque access token, and its client's application and key type.
 * Returns NULL if the token is invalid, expired or revoked, or if t->incomplete is set. */
const struct json *access_token_read(
	struct txn *t, const char *text, struct application *ret_app, enum key_type *ret_type);

/* Works like access_token_read, but also reads an expired JWT that gateways may still accept. */
const struct json *access_token_read_revocable(
	struct txn *t, const char *text, struct application *ret_app, enum key_type *ret_type);

/* Returns the introspection response (RFC 7662) for a valid token with these claims. */
struct json *access_introspection(struct arena *a, const struct json *claims);

/* Returns the key's current id. New tokens have the jti "<key id>.<generation>.<random>". */
const char *access_key_id(struct txn *t, const struct application *app, enum key_type type);

#endif
