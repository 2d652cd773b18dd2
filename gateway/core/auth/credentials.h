/* What proves who somebody is and must not lie in an image: credentials of a contract's schemes.
 *
 * One file per Security, <security>.json, as security-svc writes it: {"type": …, "entries": […]}.
 * It may also have "deny" (claim_rule.h), and for API keys "consumers" (consumers.h). Of type jwt,
 * the contract has the issuers, and the file can only withdraw them, their keys, and the tokens
 * that its own audiences and claims do not admit.
 * They are mounted into the gateway's pod and read again when they change, so a new password needs
 * no build. Passwords are hashes in the forms users of the original know: 40 hex digits (SHA-1),
 * "@sha256:{hex}", "@sha384:{hex}", "@sha512:{hex}". What the gateway says itself, to a key
 * manager, is the password.
 *
 * A set that could not be read is not loaded: nobody is let in by it, which is an internal error
 * and not the client's.
 */
#ifndef GATEWAY_CORE_AUTH_CREDENTIALS_H
#define GATEWAY_CORE_AUTH_CREDENTIALS_H

#include <stddef.h>

#include "gateway/core/verdict.h"
#include "lib/base/attr.h"
#include "lib/base/map.h"

struct arena;
struct contract;
struct contract_issuer;
struct contract_key;
struct contract_requirement;
struct err;
struct evp_pkey_st;
struct shared_key;
struct token;

enum {
	CREDENTIALS_MAX_BYTES = 1024 * 1024, /* a Secret holds no more */
	CREDENTIALS_MAX_USERS = 1000,	     /* per scheme */
	CREDENTIALS_MAX_KEYS = 20,
	CREDENTIALS_MAX_DENY = 10000,
	PASSWORD_MAX_DIGEST = 64,
};

struct user {
	const char *name;
	const char *scopes; /* words between blanks */
	unsigned char digest[PASSWORD_MAX_DIGEST];
	size_t n; /* bytes of the digest: says which hash it is */
};

/* Keys that are accepted: one entry of a Security of type apiKey. */
/* Where keys come from if a Security does not say. */
#define API_KEY_ISSUER "https://localhost:9095/apikey"

struct api_key_rule {
	const char *issuer;
	const char *audience; /* NULL: any */
	bool validate_allowed_apis;
};

struct credential_set {
	bool is_loaded;
	bool is_invalid; /* not loaded, although its file exists */
	bool is_missing; /* a member's file, so all callers that it may concern are refused */
	struct claim_rules deny; /* a caller that matches any of them */
	const char *closure;	 /* why it admits nobody (see admission.h), or NULL */

	bool lists_issuers; /* jwt: otherwise, the file withdraws none */
	struct vec issuers;
	struct vec issuer_claims; /* const char *: the names in the issuers' rules */
	struct map shared_keys;	  /* jwt: struct shared_key *, by contract_issuer.shared_key */

	/* basic: who may call; apikey: who may have keys */
	struct user *users; /* by name; two entries of one name are two passwords */
	size_t n_users;

	/* oauth: how the key manager knows the gateway, and the gateway the key manager */
	const char *endpoint; /* NULL in a file that only has the login */
	const char *audience; /* may be NULL */
	const char *username;
	const char *password;
	struct evp_pkey_st **keys; /* empty: any certificate that is trusted */
	size_t n_keys;

	/* apikey with consumers: no other key is accepted, and the members below are empty */
	bool has_consumers;
	struct map consumers; /* by the SHA-256 of each key */

	/* apikey: at least one rule; the first is that of new keys */
	unsigned char mac_key[32];
	struct api_key_rule *rules;
	size_t n_rules;
};

struct credentials {
	struct credential_set *sets;	/* parallel to contract.schemes, followed by: */
	struct credential_set *issuers; /* parallel to contract.issuers */
};

/* Nothing is loaded yet. */
struct credentials *credentials_new(struct arena *a, const struct contract *c);

/* The file of a scheme. On failure *ret stays as it is; err names the place, never a value. The
 * file of another type of Security results in ERR_CONFLICT. */
bool credential_set_read(struct arena *a, enum scheme_type scheme, const char *text, size_t n,
	struct credential_set *ret, struct err *err) MUST_CHECK;

/* The same for the Security of an issuer. */
bool credential_set_read_jwt(struct arena *a, const char *text, size_t n,
	struct credential_set *ret, struct err *err) MUST_CHECK;

/* Returns the shared key of the contract's issuer with that number, or NULL if it has none or the
 * key is not loaded. `credentials` may be NULL. */
struct shared_key *credentials_shared_key(
	const struct credentials *credentials, const struct contract *c, size_t issuer);

/* Returns whether the Security's file still names the contract's issuer with that number, for a
 * token with this `iss`. Unless `key` is NULL, the file must name that key of the issuer, too. */
bool credentials_name_issuer(const struct credentials *credentials, const struct contract *c,
	size_t issuer, const char *iss, const struct contract_key *key);

/* Returns whether an entry accepts a token's audience and claims. */
typedef bool issuer_rules_fn(const struct contract_issuer *entry, const struct token *t);

/* Returns whether the Security's file still admits a token that the contract's issuer with that
 * number has verified. The file is newer than the contract of an invalid API. */
bool credentials_admit_token(const struct credentials *credentials, const struct contract *c,
	size_t issuer, const struct token *t, issuer_rules_fn *accepts);

/* Returns why the Security of a scheme admits nobody, or NULL. `credentials` may be NULL. */
const char *credentials_closure(
	const struct credentials *credentials, const struct contract *c, size_t scheme);

/* Works like basic_check for those who want an API key, with any scheme of type apikey. */
enum refusal_id api_key_user_check(struct arena *a, const struct contract *c,
	const struct credentials *credentials, struct span sent, const struct user **ret,
	size_t *ret_scheme) MUST_CHECK;

/* RFC 7617: what follows "Basic" in the header. *ret is the user by one of the requirement's basic
 * schemes, which is *ret_scheme. */
enum refusal_id basic_check(struct arena *a, const struct contract *c,
	const struct contract_requirement *required, const struct credentials *credentials,
	struct span sent, const struct user **ret, size_t *ret_scheme) MUST_CHECK;

/* The name that a client tried, for the log. */
struct span basic_user_name(struct arena *a, struct span sent);

#endif
