/* The compiler: OpenAPI documents + Securities + endpoints + policies + settings → one contract.
 *
 * Pure: no files, no network, no clock. Everything that is wrong with the inputs is reported at
 * once, as diagnostics that say where, what and what to do; a feature asked for and not available
 * is never dropped in silence: an error if it protects something, else a warning. Equal inputs give
 * equal bytes; formatting, comments, key order, descriptions and the order of documents, Securities
 * and endpoints do not change a contract.
 *
 * OpenAPI 3.0 to 3.2 and Swagger 2.0, as JSON or YAML. `$ref` is followed inside a document for
 * path items and security schemes; an operation cannot be one. Results live in the arena given and
 * may point into the inputs.
 */
#ifndef COMPILER_TOOLKIT_H
#define COMPILER_TOOLKIT_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/schema/violation.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct contract;
struct contract_assertion;
struct err;
struct json;
struct policies;
struct scope_sets;
struct yaml_lines;

enum {
	TOOLKIT_MAX_DOCUMENTS = 1000,
	TOOLKIT_MAX_DOCUMENT_BYTES = 10 * 1024 * 1024,
	/* Of each severity. Further ones are only counted, except the first of each code. */
	TOOLKIT_MAX_DIAGNOSTICS = 200,
};

/* A member that toolkit_scan adds to an API's fields: the descriptions of its tools. */
#define FIELD_DESCRIPTIONS "descriptions"

/* Another one, from policy/policy.h: the APIPolicies of the API. */
#define FIELD_API_POLICIES "apiPolicies"

/* ---- diagnostics ---- */

enum toolkit_severity {
	TOOLKIT_ERROR,
	TOOLKIT_WARNING
};

struct toolkit_diagnostic {
	enum toolkit_severity severity;
	const char *code;     /* one of docs/reference/messages/documents.md: "InvalidDocument",
				 "NotEnforced", … */
	const char *document; /* its name; "" when no single one is meant */
	const char *file;     /* of a document with several: the one with the line; else NULL */
	size_t line;	      /* from 1; 0 unknown */
	const char *path;     /* "paths./products.get.security"; "" for the document as a whole */
	const char *message;  /* what is wrong, what is expected */
	bool refuses_edits;   /* an error in an edit, and a warning in an accepted revision */
};

/* Zero-initialised is empty. */
struct toolkit_diagnostics {
	struct vec list; /* struct toolkit_diagnostic *, documents in the order given, errors and
			    warnings as found */
	size_t errors;
	size_t warnings;
	struct vec notes; /* const char *: neither errors nor warnings; only for people */
};

const char *diagnostic_file(const struct toolkit_diagnostic *d); /* file, or else document */

/* "products.yaml:12: paths./products.get.security: …" */
char *toolkit_diagnostic_text(struct arena *a, const struct toolkit_diagnostic *d);

/* ---- inputs ---- */

struct toolkit_document {
	const char *name; /* of the ConfigMap or file, for messages */
	const char *text;
	size_t n;
	const struct json *root; /* of toolkit_parse; NULL: each function parses the text */
	struct yaml_lines *lines;
	const struct toolkit_document *original; /* before overlays were applied, or NULL */

	/* Of a document that was merged from several files (merge/merge.h). Its text is the root's.
	 */
	struct vec parts; /* struct toolkit_document *: the others, named by their ConfigMap keys */
	struct vec errors;   /* struct toolkit_diagnostic * */
	struct vec warnings; /* the same. Overlays add to both (document/overlay.h) */
};

/* Parses the text once for all later calls. False: toolkit_scan will say what is wrong with it. */
bool toolkit_parse(struct arena *a, struct toolkit_document *d, struct err *err);

/* A certificate or public key as lib/x509 reads it. The dates count for a bare public key, a
 * certificate brings its own. */
struct toolkit_key {
	const char *bytes;
	size_t n;
	int64_t not_before; /* seconds; 0, 0: none known */
	int64_t not_after;
};

struct toolkit_issuer {
	const char *issuer;   /* optional with a shared key */
	const char *audience; /* optional */
	bool validate_subscription;
	bool proxy_verifies_binding;
	const struct toolkit_key *keys;
	size_t n_keys;
	const char *jwks_url; /* where the issuer publishes keys; optional */
	const char *jwks_ca;  /* PEM: the authority of the server there; NULL: as of backends */
	const struct json *claims; /* see lib/api/caller/claims.h; NULL: none */
	const char *scope_prefix;  /* optional */
	const char *shared_key; /* its name among the pod's credentials, never the key; or NULL */
};

/* Its keys are found by OpenID discovery. */
static inline bool toolkit_issuer_uses_discovery(const struct toolkit_issuer *issuer)
{
	return issuer->n_keys == 0 && !issuer->shared_key &&
	       (!issuer->jwks_url || !*issuer->jwks_url);
}

struct toolkit_security {
	const char *name;
	const char *type;     /* "jwt", "basic" or "oauth"; every other type is reported as not
				 supported where an operation names it. Credentials are no input: see
				 gateway/core/auth/credentials.h */
	const char *endpoint; /* "oauth": the key manager's URL, or that of what is asked there: its
				 introspection endpoint, or SECURITY_SOAP_PATH of lib/api */
	const struct toolkit_issuer *issuers;
	size_t n_issuers;
	const char *audience;	     /* "oauth"; NULL or "": not checked */
	bool has_deny;		     /* its file has a deny list */
	bool has_consumers;	     /* "apikey": its file has consumers, whose keys have scopes */
	bool proxy_verifies_binding; /* "oauth" */
	bool has_exact_endpoint;     /* "oauth": endpoint is the Security's introspectionUrl */
	bool is_own_default; /* the default Security is the namespace's, so an API may forward its
				tokens */
	const struct json *deny; /* the deny list, only for warnings; NULL if it is not known */
	/* The scopes of all its users or consumers, only for warnings; NULL if none is known. */
	const struct scope_sets *scope_sets;
	struct vec plans; /* const char *: those of its consumers, only for warnings */
};

static inline bool toolkit_security_has_shared_key(const struct toolkit_security *s)
{
	for (size_t i = 0; i < s->n_issuers; i++)
		if (s->issuers[i].shared_key)
			return true;
	return false;
}

/* A TargetEndpoint by the name documents use, "products" or "products.backends", and where it is.
 */
struct toolkit_endpoint_ref {
	const char *name;
	const char *url;
};

struct toolkit_settings {
	const char *default_security; /* "default-security-jwt": for operations that name no usable
					 security */
	const char *auth_header;      /* "Authorization" */
	bool remove_auth_header;      /* true */
	const char *jwt_header;	      /* "X-JWT-Assertion" */
	bool verify_hostname;	      /* true; a warning while it is off and a backend is https */
	bool validate_requests;	      /* false: bodies against the documents' schemas */
	enum validation_level request_level; /* VALIDATION_COMPATIBLE; no part of a stage */
	bool validate_responses;	     /* false */
	int64_t clock_skew_s;		     /* 60 */
	uint32_t token_cache_entries;	     /* 10000 per worker */
	int64_t token_cache_s;		     /* 900: how long a key manager's word is believed */
	uint32_t max_uri_bytes;		     /* 8192 */
	uint32_t max_header_bytes;	     /* 32768 */
	int64_t max_body_bytes;		     /* -1: no limit */
	uint16_t http_port;		     /* 9090 */
	uint16_t https_port;		     /* 9095 */
	uint16_t metrics_port;		     /* 9797 */
	uint32_t token_port;	 /* 9096: for the key manager's own endpoints; 0: not to be had */
	bool http2;		 /* true */
	uint32_t hook_ms;	 /* 5: processor time of one run of a hook */
	uint32_t hook_kilobytes; /* 1024: memory of one run */
	bool limit_headers;	 /* false: answers do not say how much of a limit is left */
	bool forwards_health; /* false: the gateway answers /health, because probes may call it */
	bool redirects_http;  /* false; true only makes images without port 80 refuse the stage */
};

struct toolkit_settings toolkit_settings_default(void);

/* What backends' certificates may lead to, besides the authorities every system trusts: PEM or DER.
 */
struct toolkit_certificate {
	const char *name; /* of the Secret, for messages */
	const char *bytes;
	size_t n;
};

struct toolkit_inputs {
	const struct toolkit_document *documents;
	size_t n_documents;
	const struct toolkit_security *securities;
	size_t n_securities;
	const struct toolkit_endpoint_ref *endpoints;
	size_t n_endpoints;
	const struct policies *policies; /* rate limits; NULL: the defaults */
	struct toolkit_settings settings;
	const struct toolkit_certificate *certificates;
	size_t n_certificates;
	const struct toolkit_document *scripts; /* hooks that documents name: "tenant.lua" */
	size_t n_scripts;
	const struct contract_assertion *backend_jwt; /* NULL: backends get none from the gateway */
	/* The API's fields that are settings, as its spec has them: {"basePath": "/orders", …}.
	 * They replace the extensions of all documents. NULL: none. */
	const struct json *fields;
	/* These methods get the first bits of enum method, so that two revisions can share them.
	 * May be NULL. */
	const struct contract_words *other_methods;
	/* The inputs are no edit: some release has accepted them. Errors that are newer than that
	 * release are then warnings, and the contract refuses the calls that are in doubt. */
	bool is_accepted_revision;
};

/* ---- what documents name, without compiling ---- */

struct toolkit_names {
	const char *const *at; /* sorted, each once */
	size_t n;
};

bool toolkit_names_contain(const struct toolkit_names *list, const char *name);

struct toolkit_scanned {
	const char *document; /* its name */
	const char *title;
	const char *version; /* info.version */
	const char *published_version;
	const char *mode;      /* x-wso2-mode; NULL: absent */
	const char *base_path; /* "" is the root; NULL: wrong */
	const char *mcp_path;  /* below the base path; NULL: it has no MCP endpoint */
	struct vec hidden; /* const struct json *: hidden operations, and paths with no others */
};

/* What an APIPolicy changes, or would change. */
struct toolkit_change {
	const char *policy;
	bool is_report;
	const char *text; /* "errors: problem instead of wso2" */
	bool is_skipped;  /* no change: the text says why a default does not apply */
};

struct toolkit_scan {
	struct toolkit_scanned *documents; /* those that could be read */
	size_t n_documents;
	struct toolkit_names securities; /* of undeclared schemes; they must exist, except: */
	struct toolkit_names
		optional;	      /* if one of these is missing, the default Security applies */
	struct toolkit_names schemes; /* these may: if not, the document's own scheme (oauth2, jwt,
					 bearer) means the default Security */
	bool needs_default_security;  /* an operation names nothing usable; also true while any
					 scheme stands for it */
	bool has_unnamed_security;    /* an operation names no scheme at all */
	struct toolkit_names defaulted;	  /* all names that the default Security can replace */
	const char *default_security;	  /* a policy's, in place of the operator's; NULL: none */
	struct toolkit_names endpoints;	  /* TargetEndpoints, "name" or "name.namespace" */
	struct toolkit_names tiers;	  /* throttling tiers but "Unlimited" */
	struct toolkit_names rate_limits; /* those of them that must exist: of rateLimits */
	struct toolkit_names scopes;	  /* of all operations, including hidden ones */
	/* The first operation that lists several scopes without x-wso2-scopes, or NULL. */
	const char *unconfirmed_scopes;
	bool accepts_any_scope;		   /* an operation has x-wso2-scopes: any */
	bool forwards_token;		   /* forwardToken applies to any document */
	size_t n_with_cost;		   /* documents to which the setting `cost` applies */
	uint32_t longest_timeout_ms;	   /* of all operations; 0 if none sets a timeout */
	bool has_interceptors;		   /* also an error diagnostic */
	bool asks_for_client_certificates; /* x-wso2-mutual-ssl of any document */
	const struct json *fields; /* those of the inputs, with each `match` resolved for a stage */
	struct vec changes;	   /* struct toolkit_change * */
	struct toolkit_diagnostics diagnostics;
};

/* Reports what can be seen without the named objects; names are as complete as the readable
 * documents allow. Reads the documents, fields and settings of the inputs. */
void toolkit_scan(struct arena *a, const struct toolkit_inputs *in, struct toolkit_scan *ret);

/* Returns whether an operation falls back to the default Security if only these Securities exist.
 */
bool toolkit_uses_default(
	const struct toolkit_scan *scan, const struct toolkit_security *securities, size_t n);

/* Reports as well what a compilation would refuse whatever objects there are. An API with an image
 * of its own is not compiled, and needs the names only. Unless in->scripts is NULL, they are all
 * scripts of the API. */
void toolkit_check_inputs(
	struct arena *a, const struct toolkit_inputs *in, struct toolkit_scan *ret);

/* The environment variables that replace a URL of these documents, in each spelling. */
struct toolkit_names toolkit_url_variables(struct arena *a, const struct toolkit_inputs *in);

/* Appends an entry of a ConfigMap of hooks to scripts, which has room for it. */
bool toolkit_script_add(struct toolkit_document *scripts, size_t *n, const struct json *entry,
	struct err *err) MUST_CHECK;

/* ---- compiling ---- */

/* NULL when there is any error. The contract's keys are PEM only; contract_load makes them usable.
 */
struct contract *toolkit_compile(struct arena *a, const struct toolkit_inputs *in,
	struct toolkit_diagnostics *ret) MUST_CHECK;

/* As it is written: canonical JSON. */
char *toolkit_contract_text(struct arena *a, const struct contract *c);

#endif
