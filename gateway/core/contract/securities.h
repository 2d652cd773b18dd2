/* The part of a contract that describes credentials: issuers, other schemes, and what an operation
 * requires of them. */
#ifndef GATEWAY_CORE_CONTRACT_SECURITIES_H
#define GATEWAY_CORE_CONTRACT_SECURITIES_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/backends.h"
#include "gateway/core/contract/lists.h"

struct claim_rule;
struct signature_key;

/* A key that signatures are verified with. The algorithm is the key's, not the token's. */
struct contract_key {
	const char *id;	    /* sha256 of the public key's DER, hex: names it in logs and metrics */
	const char *pem;    /* SubjectPublicKeyInfo */
	int64_t not_before; /* seconds; validity of the certificate the key came from; 0, 0: no
			       dates known */
	int64_t not_after;
	struct signature_key *verifies; /* filled by the loader */
};

/* A caller needs all of them: see auth/claim_rule.h. */
struct claim_rules {
	struct claim_rule *at;
	size_t n;
};

/* One trusted issuer of tokens: entry of a Security of type JWT. */
struct contract_issuer {
	const char *security; /* name of the Security it came from */
	const char *issuer;
	const char *audience; /* may be NULL; see issuer_accepts_audience */
	bool validate_subscription;
	bool proxy_verifies_binding; /* the claim cnf is not checked */
	struct contract_key *keys;   /* at least one, unless there is a URL or a shared key */
	size_t n_keys;
	const char *jwks_url;	/* where further keys are published; NULL: nowhere */
	bool uses_discovery;	/* that URL is the OpenID configuration, which names the real one */
	const char *jwks_ca;	/* PEM: what the certificate there has to lead to; NULL: to what a
				   backend's may */
	const char *shared_key; /* its name in the Security's file, or NULL for public keys */
	bool ignores_iss;	/* only with a shared key. `issuer` is the Security's name then */
	struct claim_rules claims;
	const char *scope_prefix; /* before the scopes that clients should request; NULL: none */
	bool needs_deny_list;	  /* its tokens are refused while the Security's file is missing */
	bool is_only_in_rules;	  /* see contract_operation.has_rule_security */
};

/* A Security of another type than JWT. What proves its users is no part of a contract: see
 * credentials.h. */
enum scheme_type {
	SCHEME_BASIC,
	SCHEME_OAUTH, /* opaque tokens, which a key manager is asked about */
	SCHEME_API_KEY,
};

enum key_place {
	KEY_NOWHERE, /* other types of scheme */
	KEY_IN_HEADER,
	KEY_IN_QUERY,
	KEY_IN_COOKIE,
};

struct contract_scheme {
	enum scheme_type type;
	const char *security;		    /* its name: also that of its credentials */
	struct contract_target key_manager; /* SCHEME_OAUTH: what is asked about tokens, */
	bool is_soap;			    /* by soap.h, else by RFC 7662 */
	bool has_exact_url;	     /* the key manager's URL keeps its query and last slash */
	const char *request_target;  /* for that URL; filled by the loader */
	const char *audience;	     /* SCHEME_OAUTH; NULL: not checked */
	bool proxy_verifies_binding; /* SCHEME_OAUTH: the response's cnf is not checked */
	/* SCHEME_OAUTH: the key manager as the Security's file names it, or NULL if unknown. */
	const char *endpoint;
	enum key_place in;
	const char *name;      /* SCHEME_API_KEY: of that header, lower case, or parameter */
	const char *cookie;    /* the document's spelling of a cookie, if it differs from name */
	bool has_consumers;    /* SCHEME_API_KEY: for people and the portal; its file decides */
	bool is_only_in_rules; /* see contract_operation.has_rule_security */
};

/* Where a request has an API key. The members are those of struct contract_scheme. */
struct key_location {
	enum key_place in;
	const char *name;
	const char *cookie;
};

static inline struct key_location scheme_key_location(const struct contract_scheme *s)
{
	return (struct key_location){ s->in, s->name, s->cookie };
}

/* "basic" … */
const char *scheme_type_name(enum scheme_type t);

/* One scheme of one entry of OpenAPI's `security`. Entries are alternatives. An entry needs all of
 * its API keys, and one of its other schemes, since those share a header. */
struct contract_requirement {
	uint32_t
		entry; /* its requirements stand together; entries with nothing but keys are last */
	size_t *issuers; /* a part of the operation's, as are the schemes */
	size_t n_issuers;
	size_t *schemes;
	size_t n_schemes;
	struct contract_words scopes;
	bool is_key; /* filled by the loader: schemes[0] is an API key */
};

/* What backends are told about callers; see assertion.h. */
struct contract_assertion {
	const char *issuer;
	struct contract_words audience;
	const char *dialect;		  /* "http://wso2.org/claims" */
	struct contract_words restricted; /* claims of callers that are not repeated */
	uint32_t lifetime_s;
};

#endif
