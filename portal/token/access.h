/* Access tokens for APIs: JSON Web Tokens signed by the installation, or opaque texts, by the
 * application's token type. docs/reference/portal-tokens.md lists the claims.
 */
#ifndef PORTAL_TOKEN_ACCESS_H
#define PORTAL_TOKEN_ACCESS_H

#include <stdbool.h>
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

/* For the subscriptions of the application: the newest that fit into ACCESS_MAX_BYTES. scope: words
 * between blanks, or NULL; the token gets those that its APIs declare and that need no group, or
 * one of the owner's. False: return at once. */
bool access_token_issue(struct txn *t, const struct application *app, enum key_type type,
	const char *scope, struct access_token *ret) MUST_CHECK;

struct access_request {
	const char *scope;
	struct vec resources; /* const char *: URLs of APIs that the token is for (RFC 8707); none:
				 for all */
	int64_t life_s;	      /* 0: the key's own */
	int64_t generation;   /* of the secret whose revocation ends the token; 0: none */
};

/* The same, as a client asks. */
bool access_token_issue_for(struct txn *t, const struct application *app, enum key_type type,
	const struct access_request *request, struct access_token *ret) MUST_CHECK;

/* Whether the application has a subscription to the API that the URL names. */
bool access_has_resource(
	struct txn *t, const struct application *app, enum key_type type, const char *url);

/* What an access token of either kind is about now; NULL: it is none, has expired or was revoked,
 * or has to wait (t->incomplete). app and type are of its client. */
const struct json *access_token_read(
	struct txn *t, const char *text, struct application *ret_app, enum key_type *ret_type);

/* Tokens that the key gets now have the jti "<key id>.<generation>.<random>". */
const char *access_key_id(struct txn *t, const struct application *app, enum key_type type);

#endif
