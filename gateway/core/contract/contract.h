/* The contract: everything one gateway must know, compiled from OpenAPI documents, policies and
 * security.
 *
 * One JSON file with a version. toolkit writes it (contract_json), every user loads it with the
 * same loader (contract_load): toolkit's own proof, `nginx -t`, the module, tests. What the loader
 * rejects never starts. A loaded contract is immutable and lives in one arena. User text (paths,
 * titles, header names) is data here and never becomes configuration. Equal inputs give equal
 * bytes.
 */
#ifndef GATEWAY_CORE_CONTRACT_CONTRACT_H
#define GATEWAY_CORE_CONTRACT_CONTRACT_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/backends.h"
#include "gateway/core/contract/limits.h"
#include "gateway/core/contract/lists.h"
#include "gateway/core/contract/script.h"
#include "gateway/core/contract/securities.h"
#include "gateway/schema/violation.h"
#include "lib/base/attr.h"

struct arena;
struct err;
struct json;
struct backend_path;
struct backend_rivals;
struct contract_authorization;
struct contract_body;
struct contract_cors;
struct contract_example;
struct contract_mcp;
struct contract_parameter;
struct contract_schema;
struct header_rules;
struct source_ranges;

enum {
	CONTRACT_VERSION = 1
};

enum {
	CONTRACT_MAX_OTHER_METHODS = 22, /* one for each free bit of enum method */
	CONTRACT_MAX_METHOD_BYTES = 32,
};

/* Each method is one bit. An API gives the bits above METHOD_OTHER to its `other_methods`. */
enum method {
	METHOD_NONE = 0, /* CONNECT, TRACE, or a text that is no method */
	METHOD_GET = 1 << 0,
	METHOD_HEAD = 1 << 1,
	METHOD_POST = 1 << 2,
	METHOD_PUT = 1 << 3,
	METHOD_DELETE = 1 << 4,
	METHOD_PATCH = 1 << 5,
	METHOD_OPTIONS = 1 << 6,
	METHOD_QUERY = 1 << 7,
	METHOD_OTHER = 1 << 8, /* any other method that has no bit in the API */
	METHOD_ALL = INT32_MAX,
};

/* "GET" … ; "OTHER" from METHOD_OTHER on. See also method.h. */
const char *method_name(enum method m);
enum method method_parse(
	const char *name, size_t n); /* exact, upper case; METHOD_OTHER if unknown */

/* What a contract may hold at most. The compiler checks the same bounds with better messages. */
enum {
	CONTRACT_MAX_APIS = 1000,
	CONTRACT_MAX_OPERATIONS = 10000,
	CONTRACT_MAX_ROUTES = 128,
	CONTRACT_MAX_ISSUERS = 100,
	CONTRACT_MAX_SCHEMES = 100,
	CONTRACT_MAX_KEYS = 20,		  /* per issuer */
	CONTRACT_MAX_SCOPES = 100,	  /* per operation */
	CONTRACT_MAX_REQUIREMENTS = 1000, /* per operation */
	CONTRACT_MAX_TEXT = 4096,	  /* any one text but a key */
	CONTRACT_MAX_KEY_LOCATIONS = 32,  /* per document */
	CONTRACT_MAX_TRUST = 100,
	CONTRACT_MAX_TARGETS = 32, /* of one endpoint */
	CONTRACT_MAX_CODES = 100,  /* statuses of one list */
	CONTRACT_MAX_RETRIES = 10,
	CONTRACT_MAX_WEIGHT = 1000000,
	CONTRACT_MAX_FAILURES = 1000, /* before an ejection */
	CONTRACT_MAX_EJECTION_S = 3600,
	CONTRACT_MAX_BUCKETS = 100, /* of a circuit breaker's window */
	CONTRACT_MAX_CORS = 100,    /* entries of one list */
	CONTRACT_MAX_SEGMENTS = 64, /* of a base path or a template */
	CONTRACT_MAX_CORS_AGE_S = 24 * 3600,
	CONTRACT_MAX_CACHE_SECONDS = 24 * 3600,
	CONTRACT_MIN_RSA_BITS = 2048,
};

/* Paths are compared decoded. Both checks want the decoded form: segments that are not empty, not
 * "." or "..", without backslash, semicolon, control character. "" is a base path, "/" a template.
 * In a template "{name}" stands for a segment or for a part of one, and a last "*" for any rest,
 * also none. */
bool contract_base_path_ok(const char *path, struct err *err) MUST_CHECK;
bool contract_template_ok(const char *path, struct err *err) MUST_CHECK;

/* The number, from 1, of the segment that contains `at`. */
uint32_t contract_template_segment(const char *path, const char *at);

/* It ends with "*", or with its spanning segment. */
bool contract_template_takes_rest(const char *path, uint32_t spanning);

/* The template with its parameter names left out: "/p/{id}" → "/p/{}". Equal shapes match the same
 * paths. */
char *contract_template_shape(struct arena *a, const char *path);

/* How validation treats read-only members in a request. */
enum read_only_mode {
	READ_ONLY_UNSET, /* an operation follows its API, and an API refuses them */
	READ_ONLY_REFUSE,
	READ_ONLY_ALLOW,
};

struct contract_validation {
	enum validation_level requests;
	enum validation_level responses;
	enum read_only_mode read_only;
};

/* How an operation uses forward authentication (ADR 170). */
enum sign_in {
	SIGN_IN_UNSET,	  /* the API's services are asked, if it has any */
	SIGN_IN_REQUIRED, /* without a forward service, all calls are refused */
	SIGN_IN_SKIPPED,  /* the forward service that no policy enforces is not asked */
};

/* Which URLs in a backend's Location and Link headers are mapped to those of the gateway. */
enum redirect_rewriting {
	REDIRECTS_UNSET, /* those that clearly mean a path of the backend */
	REDIRECTS_ALL,
	REDIRECTS_NONE,
};

/* A boolean setting whose default depends on the call. */
enum toggle {
	TOGGLE_UNSET,
	TOGGLE_ON,
	TOGGLE_OFF,
};

/* The settings that apply once a call is routed, and that a rule may change. The compiler resolves
 * them, so an operation has either its API's struct or a complete one of its own. */
struct contract_traffic {
	struct header_rules *request_headers; /* NULL if no header is changed */
	struct header_rules *response_headers;
	uint32_t cache_s; /* the longest time for which a response is cached; 0 turns the cache off
			   */
	struct contract_codes retry_codes; /* from a rule; the API's are in its endpoints */
	enum redirect_rewriting redirects;
	enum toggle buffer_requests; /* see gateway/nginx/body/hold.h */
	enum toggle preserve_host;   /* see verdict_preserves_host */
	/* NULL leaves CORS to the backend. Read it through operation_cors. */
	struct contract_cors *cors;
	bool replaces_cors; /* `cors` is a rule's, and applies instead of the API's */
	bool compresses;
	bool forwards_token;	  /* Authorization is reserved for the caller's verified token */
	bool forwards_by_default; /* only a policy's default asks for that. Never written */
	bool rewrites_cookie_paths;
};

struct contract_operation {
	enum method method;
	uint32_t other_method; /* repeats a method above METHOD_OTHER, which has no fixed name */
	const char *id;	       /* operationId or "<METHOD> <path>" */
	/* The name of its entry in spec.routes, or NULL if the operation is documented. */
	const char *route;
	/* The "host:port" of each backend. Empty unless the API has routes. */
	struct contract_words backends;
	size_t number; /* filled by the loader: among all of the contract */
	bool secured;
	/* An accepted revision has lost one of its guards, so the gateway refuses all calls. */
	bool is_refused;
	/* Its route does not list this method, and may not forward it unlisted. Calls get 405. */
	bool needs_listing;
	/* This POST reaches a path at the backend whose other methods admit fewer callers. */
	bool reaches_stricter_method;
	bool identifies_callers; /* it is open, but checks the credentials that are sent */
	bool optional;		 /* a verified client certificate is enough */
	size_t *issuers;	 /* indices into contract.issuers that this operation accepts */
	size_t n_issuers;
	size_t *schemes; /* indices into contract.schemes that it accepts as well */
	size_t n_schemes;
	bool key_too;	     /* an API key is needed besides what the other ones ask for */
	const char **scopes; /* of all requirements */
	size_t n_scopes;
	bool all_scopes;	   /* else one of a requirement's suffices */
	bool has_rule_scopes;	   /* its SOAP key manager does not know these scopes */
	struct claim_rules claims; /* of the caller, whichever requirement admits it */
	struct contract_requirement *requirements;
	size_t n_requirements;
	bool has_derived_requirements; /* from the members above, which are all that most files have
					*/
	size_t endpoint;  /* index into contract.endpoints, for key type PRODUCTION; SIZE_MAX: none
			   */
	size_t sandbox;	  /* the same for SANDBOX; SIZE_MAX: none */
	struct tier tier; /* only if the API has none */
	struct tiers rate_limits;	       /* besides the API's */
	struct contract_hooks hooks;	       /* besides the API's */
	struct contract_validation validation; /* VALIDATION_COMPATIBLE: as the API has it */
	struct contract_parameter *parameters; /* those that are validated */
	size_t n_parameters;
	struct contract_body *request; /* NULL: requests are not validated */
	struct contract_body *answers; /* n_answers 0: answers are not validated */
	size_t n_answers;
	struct contract_example *examples; /* n_examples 0: there is a backend */
	size_t n_examples;
	uint32_t timeout_ms;	/* 0: the endpoint's */
	uint32_t attempts;	/* the first one and the retries; 0: as the endpoint has it */
	int64_t max_body_bytes; /* of requests; 0: only the contract's limit applies */

	struct backend_path *backend_path; /* NULL if the backend gets the caller's path */
	struct backend_rivals *rivals; /* the backend's paths that a call must not reach, or NULL */

	/* Indices into contract.key_locations. Each API key may be there, if it is not in the
	 * location of its scheme. */
	size_t *key_locations;
	size_t n_key_locations;
	const struct source_ranges *source_ranges;     /* in addition to the API's; may be NULL */
	const struct contract_example *fixed_response; /* replaces the backend's; may be NULL */
	/* The operation's path with its own names of parameters, if its fixed response is a
	 * redirect that uses any. Otherwise NULL. */
	const char *redirect_template;
	/* A rule has replaced the API's Securities, whose deny lists still apply. They are the
	 * issuers and schemes without is_only_in_rules. */
	bool has_rule_security;

	enum sign_in sign_in;
	uint32_t ending; /* enum path_ending; 0 unless the API has forward authentication */

	struct contract_traffic *own_traffic; /* NULL unless it differs from the API's */

	/* What applies to a call. operation_inherit sets these members, which are never written. */
	const struct contract_traffic *traffic;
	struct contract_validation applied_validation;
};

static inline bool operation_checks_credentials(const struct contract_operation *op)
{
	return op->secured || op->identifies_callers;
}

/* Returns whether one of the operation's requirements lists several scopes. */
static inline bool operation_combines_scopes(const struct contract_operation *op)
{
	for (size_t i = 0; i < op->n_requirements; i++)
		if (op->requirements[i].scopes.n > 1)
			return true;
	return false;
}

/* Returns whether callers need neither credentials nor a sign-in. */
static inline bool operation_is_open(const struct contract_operation *op)
{
	return !op->secured && op->sign_in != SIGN_IN_REQUIRED;
}

/* Returns the statuses after which a call with these settings to the endpoint is retried. */
static inline const struct contract_codes *retry_codes_of(
	const struct contract_traffic *t, const struct contract_endpoint *e)
{
	return t->retry_codes.n > 0 ? &t->retry_codes : &e->retry_codes;
}

/* How a document writes a path. Joined paths may have both bits. */
enum path_ending {
	PATH_ENDS_BARE = 1 << 0,
	PATH_ENDS_IN_SLASH = 1 << 1,
};

/* A wider route that may take the calls whose method a narrower path lacks. */
struct contract_fallback {
	uint32_t path;	  /* index into the API's paths */
	uint32_t methods; /* those that it may take */
};

/* One path template of one document, or of routes. */
struct contract_path {
	const char *template; /* below the base path: "/products/{id}"; a last segment "*" is any
				 rest */
	struct contract_operation *operations;
	size_t n_operations;
	uint32_t spanning;    /* the segment, from 1, that stands for one or more; 0: none */
	uint32_t matrix;      /* a bit for each segment that may contain ";" */
	uint32_t ending;      /* enum path_ending; 0 if no "*" could take the other one */
	unsigned int methods; /* union of enum method of the operations */
	uint32_t hidden;      /* the same of hidden operations, which are not among them */
	bool is_route;
	/* The methods for which a route takes its path only without a last slash. */
	uint32_t bare_methods;
	/* The method whose operation also describes METHOD_OTHER, or 0 if those calls get 405. */
	uint32_t others_are_like;
	struct contract_operation *other; /* the loader's copy of that operation, or NULL */
	struct contract_fallback *fallbacks;
	size_t n_fallbacks;
	/* Those of all operations, including hidden ones. Empty if one of them has none. */
	struct contract_words backends;
};

/* Which web pages may read an API's answers. "*" in a list is everything. */
struct contract_cors {
	struct contract_words origins; /* "https://shop.example", or a wildcard of cors.h */
	struct contract_words methods;
	struct contract_words headers; /* of requests; compared without regard to case */
	/* Further request headers: those that the document declares, in lower case and sorted. */
	struct contract_words declared;
	struct contract_words exposed; /* the response headers that pages may read */
	const char *exposed_text;      /* the same as a header's value; filled by the loader */
	int64_t max_age_s;	       /* of a preflight's result; -1 leaves it to the browser */
	bool credentials;	       /* never together with the origin "*" */
	bool has_default_headers;      /* only for the compiler, which adds the API's credentials */
};

enum client_cert {
	CLIENT_CERT_NONE, /* not asked for */
	CLIENT_CERT_OPTIONAL,
	CLIENT_CERT_MANDATORY, /* for every operation, open ones included */
};

enum transport {
	TRANSPORT_BOTH,
	TRANSPORT_HTTP,
	TRANSPORT_HTTPS,
};

struct contract_transport {
	enum transport only; /* on the other listener the API does not exist */
	enum client_cert client_cert;
};

enum error_format {
	ERRORS_WSO2,
	ERRORS_PROBLEM, /* RFC 9457 */
};

/* Where a response reports what the call has cost. */
enum cost_place {
	COST_NOWHERE,
	COST_IN_LLM_BODY,
	COST_IN_HEADER,
};

/* An API's MCP endpoint is below its base path. Its metadata has this prefix before both. */
#define MCP_DEFAULT_PATH "/mcp"
#define MCP_METADATA_PATH "/.well-known/oauth-protected-resource"

/* One OpenAPI document. */
struct contract_api {
	const char *title;
	const char *version;
	const char *base_path;	 /* "/store/v1.0.0", never with a trailing slash; "" is the root */
	const char *auth_header; /* lower case: "authorization" */
	/* The names at which a shared gateway serves it. Without any, that is every host. */
	struct contract_words hosts;
	/* Before a token or an API key, besides Bearer. "": no word. NULL: only Bearer, and no
	 * keys. */
	const char *auth_scheme;
	const char *token_cookie; /* further places of a token; NULL: none */
	const char *token_query;
	struct contract_words other_methods; /* such as "PROPFIND"; see enum method */
	/* The document's API keys that only the backend reads. They are passed on unchanged. */
	struct key_location *backend_keys;
	size_t n_backend_keys;
	struct contract_words forwarded; /* the Securities whose tokens the backend gets */
	struct contract_transport transport;
	struct contract_authorization *authorization; /* NULL: no service is asked */
	/* The API's own forward service if `authorization` is a policy's override, or NULL. */
	struct contract_authorization *second_authorization;
	struct contract_validation validation;
	struct tier tier;	      /* for all operations together */
	struct tiers rate_limits;     /* the same */
	bool replaces_default_limits; /* the tiers Default and Unauthenticated do not apply */
	bool skips_caller_limit;      /* only Default does not */
	bool skips_address_limit;     /* only Unauthenticated does not */
	bool has_only_routes;	      /* the API has no document */
	bool has_partial_document;    /* a route takes the calls that the document omits */
	bool forwards_health;	      /* it may get /health, because no probe calls that path */
	struct contract_hooks hooks;  /* of all operations */
	struct source_ranges *source_ranges; /* NULL: every address may call */
	struct contract_traffic traffic;     /* also for the calls that match no operation */
	struct contract_mcp *mcp;	     /* NULL: it has no MCP endpoint */
	const char *cost_header;	     /* in lower case; only for COST_IN_HEADER */
	enum cost_place cost;
	enum error_format errors;
	const char *error_body;		   /* a template that replaces that format, or NULL */
	const struct json *error_template; /* the same, parsed by the loader */
	bool caches_responses;		   /* for any operation; filled by the loader */
	bool allows_encoded_slashes;
	bool has_slashes_by_default; /* no source has set encodedSlashes, so fewer paths pass */
	bool allows_encoded_semicolons;
	bool merges_slashes;
	struct contract_path *paths;
	size_t n_paths;
};

/* Returns whether the tier Default applies to callers without a plan. */
static inline bool api_limits_callers(const struct contract_api *api)
{
	return !api->replaces_default_limits && !api->skips_caller_limit;
}

/* Returns whether the tier Unauthenticated applies to anonymous callers. */
static inline bool api_limits_addresses(const struct contract_api *api)
{
	return !api->replaces_default_limits && !api->skips_address_limit;
}

static inline struct contract_validation validation_of(
	const struct contract_api *api, const struct contract_operation *op)
{
	const struct contract_validation own = op->validation;

	return (struct contract_validation){
		own.requests == VALIDATION_COMPATIBLE ? api->validation.requests : own.requests,
		own.responses == VALIDATION_COMPATIBLE ? api->validation.responses : own.responses,
		own.read_only == READ_ONLY_UNSET ? api->validation.read_only : own.read_only,
	};
}

/* Resolves what the operation inherits from its API, so that no call has to merge settings. */
static inline void operation_inherit(const struct contract_api *api, struct contract_operation *op)
{
	op->traffic = op->own_traffic ? op->own_traffic : &api->traffic;
	op->applied_validation = validation_of(api, op);
}

/* Returns the operation's CORS settings, or the API's if op is NULL. Returns NULL if CORS is left
 * to the backend. The API's settings may list thousands of headers, so a contract stores them once.
 */
static inline const struct contract_cors *operation_cors(
	const struct contract_api *api, const struct contract_operation *op)
{
	return op && op->traffic->replaces_cors ? op->traffic->cors : api->traffic.cors;
}

static inline bool read_only_is_allowed(const struct contract_operation *op)
{
	return op->applied_validation.read_only == READ_ONLY_ALLOW;
}

struct contract {
	int version;
	struct contract_api *apis;
	size_t n_apis;
	struct contract_issuer *issuers;
	size_t n_issuers;
	struct contract_scheme *schemes;
	size_t n_schemes;
	struct contract_endpoint *endpoints;
	size_t n_endpoints;
	/* Operations refer to the next four lists, because one rule may match thousands. */
	struct key_location *key_locations;
	size_t n_key_locations;
	struct source_ranges *operation_ranges;
	size_t n_operation_ranges;
	struct contract_example *fixed_responses;
	size_t n_fixed_responses;
	struct contract_traffic *operation_traffic;
	size_t n_operation_traffic;
	struct contract_schema *schemas; /* of bodies; see body.h */
	size_t n_schemas;
	struct limits limits;
	struct contract_scripts scripts;
	struct contract_assertion *assertion; /* NULL: backends are told nothing */
	bool limit_headers;		      /* answers say how much of a limit is left */
	struct contract_words trust; /* PEM: certificates that backends' may lead to, besides the
					system's */
	struct contract_target *targets; /* filled by the loader: all endpoints' URLs, each once */
	size_t n_targets;
	size_t n_operations; /* filled by the loader, as the next five */
	bool asks_for_certificates;
	bool asks_for_authorization;
	bool caches_responses;
	bool serves_mcp;
	bool compresses;
	struct contract_words claims; /* filled by the loader: those that limits and headers use */
	struct contract_words
		rule_claims; /* the same for those that are compared: see claim_rule.h */
	const struct contract_api
		*common_api;	      /* filled by the loader: its error format and response
					 headers are those of all APIs; NULL: they differ */
	int64_t clock_skew_s;	      /* 60 */
	bool remove_auth_header;      /* credentials do not reach the backend */
	bool verify_hostname;	      /* of backend certificates */
	const char *jwt_header;	      /* "X-JWT-Assertion": always stripped from clients */
	uint32_t max_uri_bytes;	      /* 8192 */
	uint32_t max_header_bytes;    /* 32768, besides the header with a token */
	int64_t max_body_bytes;	      /* -1: no limit */
	uint32_t token_cache_entries; /* per worker; 0: no cache */
	int64_t token_cache_s;	      /* how long a key manager's word is believed */
	uint16_t http_port;	      /* 9090 */
	uint16_t https_port;	      /* 9095 */
	uint16_t metrics_port;	      /* 9797; always served */
	uint16_t token_port; /* 9096: has the key manager's endpoints only; 0: there is none */
	bool http2;
	const char *object; /* "<namespace>/<API>" that the gateway serves; NULL: not known. Filled
			       by contract_override, never written */
	int64_t api_key_max_s; /* of keys that are issued; 0: no limit. Filled in the same way */
};

/* All that nginx.conf takes from a contract. A running gateway takes only contracts with the same
 * text; any other needs a new pod. */
const char *contract_listener_text(struct arena *a, const struct contract *c);

#define TOKEN_CACHE_S 900 /* unless settings say otherwise */

#endif
