/* JSON Web Tokens (RFC 7519).
 *
 * The algorithm comes from the key: the header's "alg" must be one of those the key may be used
 * with (signature.h, shared_key.h). Three parts of base64url, padding allowed, strict JSON, no
 * "crit". The signature covers the bytes as sent.
 */
#ifndef GATEWAY_CORE_AUTH_JWT_TOKEN_H
#define GATEWAY_CORE_AUTH_JWT_TOKEN_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/auth/jwt/shared_key.h"
#include "gateway/core/auth/jwt/signature.h"
#include "gateway/core/verdict.h"

struct arena;
struct json;

enum {
	TOKEN_MAX_BYTES = 16 * 1024
};

/* Several texts in one block, each with its NUL: "a\0b\0". */
struct texts {
	const char *at;
	size_t bytes;
};

bool texts_have(struct texts list, const char *text);

/* What a token says. Texts are "" when absent. */
struct token {
	const char *id;	    /* jti */
	const char *client; /* that it was issued to, if a key manager says so */
	const char *issuer;
	const char *backend_jwt; /* for the backend; printable characters only */
	/* NULL unless the claim cnf binds the token. Otherwise the x5t#S256 of a client
	 * certificate, or "" for any other binding. */
	const char *binding;
	struct texts audience;
	const char *subject;
	const char *application;    /* name, else id */
	const char *application_id; /* without has_application: the OAuth client's id */
	const char *application_tier;
	const char *api_tier;	    /* of the API that is called, unless its document names one */
	const char *plan;	    /* of a consumer */
	const char *scope;	    /* words between blanks; from a text or a list of words */
	const char *ignored_roles;  /* in the same form; the claim roles of a token with scope */
	struct texts subscribed;    /* name, version, tier, gateway, name, … */
	struct texts introspected;  /* all claims as JSON: the key manager's, or a consumer's */
	struct texts claims;	    /* name, value, name, …: see claims.h */
	struct texts values;	    /* of the claims that rules name: see claim_rule.h */
	const struct json *payload; /* all claims, or NULL. The token cache does not keep them */
	bool has_application; /* all users of the application share its subscription's limit */
	bool is_consumer;
	bool is_refresh_token;
	bool has_id_type;	 /* the claim typ marks an ID token or a logout token */
	bool resembles_id_token; /* a guess, which only chooses the advice in the log */
	bool is_signed_by_portal;
	bool has_anon_role; /* marks the key that Supabase gives to every browser */
	bool has_exp;
	bool has_nbf;
	int64_t exp;
	int64_t nbf;
	bool sandbox;
	bool over_quota;	 /* the limit of its subscription refuses nothing */
	bool needs_subscription; /* its key manager named the APIs that it is subscribed to */
	bool has_partial_claims; /* its key manager reveals only some of its claims */
	bool is_judged; /* whoever vouches for it looked at the operation, scopes included */
	int refused;	/* the fault that a key manager named; 0: it named none */
	const struct contract_key *signer; /* verified the signature; NULL: nobody yet */
	enum mac_alg mac; /* unless it is MAC_NONE, the token has an HMAC and never a signer */
	struct key_digest mac_key; /* of the shared key that verified the HMAC */
};

/* Says nothing; for callers that are known in another way. */
struct token token_empty(void);

/* A token cut and decoded, not verified. */
struct token_parts {
	struct span signed_bytes; /* header.payload as sent */
	struct span signature;	  /* decoded */
	enum signature_alg alg;
	const char *kid;    /* NULL: none */
	bool has_valid_mac; /* a shared key has verified it since it was read */
	struct token token;
};

/* Two claims as a token keeps them: a text or a list of texts, and a list of APIs. Whatever is
 * something else is left out. */
struct texts token_audience(struct arena *a, const struct json *aud);
struct texts token_subscribed(struct arena *a, const struct json *apis);

/* Sets t->scope from the claims scope (RFC 8693), scp and roles (Entra ID), each a text or a list.
 * If there is a claim scope, the roles go into t->ignored_roles instead, because they describe the
 * user and not what the client was granted. */
void token_read_scopes(struct arena *a, const struct json *claims, struct token *t);

/* Sets the token's type and binding from a JWT's claims or an introspection response. */
void token_read_purpose(const struct json *claims, struct token *t);

/* A NumericDate, without its fraction. False: the claim is something else. */
bool token_read_time(const struct json *claims, const char *name, bool *ret_has, int64_t *ret);

/* Sets id, name and tier from the claim `application`, which may be NULL. Without an id there, the
 * application is the OAuth client that the claims name. */
void token_read_application(struct arena *a, const struct json *claims,
	const struct json *application, struct token *t);

/* What backends are told becomes a header: "" for a text that could not be one. */
const char *token_backend_jwt(const char *text);

enum refusal_id token_read(struct arena *a, struct span sent, struct token_parts *ret);

/* Works like token_read, but also accepts a token with an HMAC. Such a token may lack "iss". */
enum refusal_id token_read_any(struct arena *a, struct span sent, struct token_parts *ret);

/* All claims of a token that has been verified; NULL when it is none. */
const struct json *token_payload(struct arena *a, struct span verified);
struct span token_payload_text(struct arena *a, struct span verified); /* the same as JSON */

/* All claims of the caller's JWT, or those of a consumer; NULL for other callers. */
const struct json *verdict_claims(struct arena *a, const struct verdict *v);

bool token_signed_by(const struct token_parts *p, const struct contract_key *k);

/* Returns whether the token names this audience. Every token has the audience "*". */
bool token_has_audience(const struct token *t, const char *audience);

/* Returns whether the token names no audience, or that of WSO2's gateway. */
bool token_has_default_audience(const struct token *t);

/* Returns whether the token is meant for a gateway that trusts this issuer (RFC 7519, 4.1.3). If
 * nothing in the issuer's entry selects the application, the token needs the default audience. */
bool issuer_accepts_audience(const struct contract_issuer *s, const struct token *t);

/* Returns whether the entry admits nobody, because its issuer is public (see admission.h). */
bool issuer_lacks_owner(const struct contract_issuer *s);

/* REFUSAL_NONE if the claims satisfy the issuer at this time. The signature is not
 * looked at. */
enum refusal_id token_claims(
	const struct token *t, const struct contract_issuer *s, int64_t skew_s, int64_t now_s);

bool key_is_current(const struct contract_key *k, int64_t now_s);

/* Returns whether `words`, which are separated by blanks, contain one of the n wanted words. */
bool words_have_any(const char *words, const char *const *wanted, size_t n);
bool token_has_scope(const struct token *t, const char *const *scopes, size_t n);

/* An entry of subscribedAPIs may name the API object whose gateway it is for, since two namespaces
 * may have an API of the same title and version. Either may be unknown: NULL or "". */
bool subscription_is_for(const char *gateway, const char *object);

struct token_subscription {
	const char *tier; /* NULL if the token has no subscription to the API */
	const char *title;
	const char *version;
	bool names_gateway;
};

/* Moves the next subscription for that API object from *rest to *ret. *rest begins as a copy of
 * token.subscribed. Returns false if there is none left. */
bool token_subscription_next(
	struct texts *rest, const char *object, struct token_subscription *ret);

/* Finds the subscription to an API, and prefers one that names the gateway. */
struct token_subscription token_subscription_find(
	const struct token *t, const char *name, const char *version, const char *object);

/* object: the contract's. */
bool token_is_subscribed(
	const struct token *t, const char *name, const char *version, const char *object);

#endif
