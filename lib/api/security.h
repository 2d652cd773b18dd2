/* spec of kind Security, decoded, and what security-svc makes of it for gateways.
 *
 * Total: any JSON value gives a struct; what is wrong is a finding. Strings are borrowed from the
 * object or live in the arena.
 */
#ifndef LIB_API_SECURITY_H
#define LIB_API_SECURITY_H

#include <stdint.h>

#include "lib/api/caller/admission.h"
#include "lib/api/caller/consumers.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct findings;
struct json;

enum security_type {
	SECURITY_UNKNOWN,
	SECURITY_JWT,
	SECURITY_OAUTH,
	SECURITY_BASIC,
	SECURITY_APIKEY,
};

const char *security_type_name(enum security_type type); /* "jwt", "oauth", "basic", "apikey" */

/* The field sharedKey: the entry of a Secret with which an application signs its tokens. */
struct shared_key_ref {
	const char *secret;
	const char *entry;
	bool is_base64; /* the application decodes the entry */
};

/* Returns the name by which a gateway's settings refer to the key in its credentials, such as
 * "shop-env/JWT_SECRET". The two files change separately, so a position would not do. */
const char *shared_key_name(struct arena *a, const struct shared_key_ref *ref);

/* One issuer, key manager or set of users. NULL: not said. */
struct security_entry {
	const char *path;	 /* "spec" or "spec.securityConfig[2]" */
	const char *certificate; /* Secret with the issuer's certificate as its only entry */
	const char *alias;
	const char *endpoint;	       /* URL of the key manager */
	const char *introspection_url; /* instead of endpoint; requested exactly as written */
	bool external;		       /* it is asked by RFC 7662; the default */
	const char *credentials;       /* Secret with username and password */
	const char *issuer;
	const char *audience;
	const char *jwks_url;
	const struct shared_key_ref *shared_key; /* only of type JWT */
	const struct json *claims;		 /* that its tokens need: see caller/claims.h */
	const char *scope_prefix;
	bool validate_subscription;
	bool validate_allowed_apis;
	bool proxy_verifies_binding;
};

struct security {
	enum security_type type;
	struct vec entries; /* struct security_entry *: securityConfig, or the flat fields as one */
	const struct json *deny; /* see deny_decode */
	bool is_deny_too_large;
	struct consumers consumers;
};

/* object: the whole Security. A type that misses what it needs has a fatal finding. */
void security_decode(
	struct arena *a, const struct json *object, struct security *ret, struct findings *f);

/* A JWT entry without certificate, jwksURL and sharedKey, whose issuer is a URL without a query.
 * Its keys are found by OpenID discovery. */
bool security_entry_uses_discovery(enum security_type type, const struct security_entry *e);

/* Returns whether an entry of type JWT or Oauth has no field that selects the application. It then
 * refuses tokens that name the audience of another service. */
bool security_entry_has_default_audience(const struct security_entry *e);

/* Returns why a JWT entry admits nobody if its issuer is public (see admission.h), or else NULL. */
const char *security_entry_owner_error(struct arena *a, const struct security_entry *e);

/* Returns whether the key manager of an Oauth entry is asked by SOAP, which reveals no audience. */
bool security_entry_uses_soap(const struct security_entry *e);

/* An absolute one, http or https. */
bool security_is_url(const char *url);

/* ---- the compiled policy: key SECURITY_POLICY_KEY of Secret <security>-security ---- */

#define SECURITY_POLICY_KEY "security.json"

/* What documents that name no Security mean: the API's namespace has one of that name, or the
 * operator's has. */
#define DEFAULT_SECURITY "default-security-jwt"

/* In the operator's namespace: entry "key", a secret of the installation. Made when there is
 * none. The key of each Security of type apiKey and of the replicas in each namespace is derived
 * from it, so that none learns another's. */
#define SECURITY_KEYS_SECRET "apim-api-keys"

/* Older key managers are asked by SOAP: so they are when a policy's endpoint ends in this. */
#define SECURITY_SOAP_PATH "/services/APIKeyValidationService"

char *security_policy_name(struct arena *a, const char *security);

struct security_key {
	const char *id;	    /* sha256 of the public key's DER, hex */
	const char *pem;    /* SubjectPublicKeyInfo */
	int64_t not_before; /* seconds since 1970; 0 and 0: no dates known */
	int64_t not_after;
	const char *secret; /* the Secret that it came from, or NULL if that is unknown */
};

/* The id of the certificate in deploy/controller-configs/default_security_cr.yaml. Every WSO2 API
 * Manager is delivered with it, so its private key is public. */
#define SECURITY_SAMPLE_KEY "ab9dbc9c2104a2799538f3ad93737ddf97b57adee210e70b175525404710b6ab"

/* What a gateway needs of one entry; which members are set depends on the type:
 *   jwt     issuer, audience?, validate_subscription, keys, jwks_url (keys or a URL), jwks_ca?,
 *           uses_discovery, claims?, scope_prefix?; or shared_key and key in place of keys and URL,
 *           and then the issuer is optional
 *   apikey  issuer?, audience?, alias?, validate_allowed_apis, key; username and password (a hash)
 *           of who may have keys, if anybody
 *   oauth   endpoint, username, password, keys (the key manager's, may be empty)
 *   basic   username, password (a hash: see security_password), scopes? */
struct security_policy_entry {
	const char *issuer;
	const char *audience;
	const char *alias;
	const char *endpoint;
	bool has_exact_endpoint; /* endpoint is the Security's introspectionUrl */
	const char *jwks_url;
	const char *jwks_ca; /* PEM: what the certificate at that URL has to lead to */
	const char *username;
	const char *password;
	const char *shared_key; /* see shared_key_name */
	const char *key;    /* apikey: 64 hex digits, for the MACs of keys; jwt: the shared key in
			       base64 */
	const char *scopes; /* of the user: "read,write" */
	const struct json *claims;
	const char *scope_prefix;
	bool validate_subscription;
	bool validate_allowed_apis;
	bool proxy_verifies_binding;
	/* jwks_url is the issuer then. An api-svc that does not know this flag finds no key there,
	 * and its gateways refuse all tokens. Without a URL, it might take the default Security
	 * instead. */
	bool uses_discovery;
	struct vec keys; /* struct security_key * */
};

struct security_policy {
	enum security_type type;
	struct vec entries;	      /* struct security_policy_entry * */
	const struct json *deny;      /* as decoded; NULL: nobody */
	const struct json *consumers; /* the same. Unless it is NULL, no entry admits a key */
	const char *closure;	      /* why it admits nobody, or NULL */
};

/* Returns the policy in `text` with this closure, and without any credentials. The deny list is
 * kept, unless it is the reason. Returns NULL if the text is no policy. */
const char *security_policy_close(struct arena *a, const char *text, const char *closure);

/* Returns the policy without its secrets: the type, the deny list, and the issuers of type jwt. */
struct json *security_policy_public_json(struct arena *a, const struct security_policy *p);

/* A user's password as gateways get it: "@sha256:{hex}". One that is a hash already, @sha256:{hex},
 * @sha384:{hex} or @sha512:{hex}, stays as it is. NULL: an invalid hash. */
const char *security_password(struct arena *a, const char *password);

struct json *security_policy_json(struct arena *a, const struct security_policy *p);

/* ERR_INVALID: not such a document; err names the path, never a value. */
bool security_policy_read(struct arena *a, const char *text, size_t n, struct security_policy *ret,
	struct err *err) MUST_CHECK;

#endif
