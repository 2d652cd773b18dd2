/* What the portal asks of the OpenID provider (OpenID Connect Core 1.0 and Discovery 1.0).
 *
 * openid_metadata and openid_claims return NULL if the handler has to return at once: it runs again
 * with the provider's response, or a page says what is wrong.
 */
#ifndef PORTAL_PEOPLE_OPENID_H
#define PORTAL_PEOPLE_OPENID_H

#include <stdbool.h>

struct json;
struct provider;
struct txn;

/* The provider's description of itself: authorization_endpoint, token_endpoint, … */
const struct json *openid_metadata(struct txn *t, const struct provider *p);

/* How a person came back from the provider. */
struct openid_code {
	const char *code;
	const char *redirect_uri; /* as in the authorization request, like */
	const char *verifier;	  /* of PKCE (RFC 7636) and */
	const char *nonce;
};

/* The claims of the person's ID token, verified. If it lacks a claim that the settings name, those
 * of userinfo are added. */
const struct json *openid_claims(struct txn *t, const struct provider *p,
	const struct openid_code *c, const char **ret_id_token);

/* A claim by its name, or by a path: "realm_access.roles". NULL: the token has no such claim. */
const struct json *openid_claim(struct txn *t, const struct json *claims, const char *name);

/* Whether the claim is that value, or a list with it. The value "true" also matches the boolean. */
bool openid_claim_has(
	struct txn *t, const struct json *claims, const char *name, const char *value);

#endif
