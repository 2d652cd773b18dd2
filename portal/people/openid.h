/* The portal's requests to the OpenID provider (OpenID Connect Core 1.0 and Discovery 1.0).
 *
 * openid_metadata and openid_claims return NULL if the handler has to return at once. Either it
 * runs again with the provider's response, or an error page has been set.
 */
#ifndef PORTAL_PEOPLE_OPENID_H
#define PORTAL_PEOPLE_OPENID_H

struct json;
struct provider;
struct txn;

/* Returns the provider's discovery document, with authorization_endpoint, token_endpoint and so
 * on. */
const struct json *openid_metadata(struct txn *t, const struct provider *p);

/* An authorization code, with the values of the authorization request that it answers. */
struct openid_code {
	const char *code;
	const char *redirect_uri;
	const char *verifier; /* the PKCE code verifier (RFC 7636) */
	const char *nonce;
};

/* Redeems the code and returns the claims of the verified ID token. If a claim that the settings
 * need is missing, the claims of the userinfo endpoint are added. */
const struct json *openid_claims(struct txn *t, const struct provider *p,
	const struct openid_code *c, const char **ret_id_token);

/* Returns the claim with that name or path, such as "realm_access.roles", or NULL if it is
 * missing. */
const struct json *openid_claim(struct txn *t, const struct json *claims, const char *name);

/* Returns whether the claim is that value, or a list with it. The value "true" also matches the
 * boolean. */
bool openid_claim_has(
	struct txn *t, const struct json *claims, const char *name, const char *value);

#endif
