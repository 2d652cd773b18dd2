/* One OpenAPI document as the compiler sees it. Versions, spellings and inheritance are resolved.
 * Names of Securities, TargetEndpoints, tiers and scripts are not.
 *
 * openapi_read (openapi.h) builds a model. The compiler, the scan and the diff use it.
 */
#ifndef COMPILER_OPENAPI_MODEL_H
#define COMPILER_OPENAPI_MODEL_H

#include <stddef.h>

#include "compiler/openapi/reader.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/validate/parameter.h"
#include "lib/base/map.h"
#include "lib/base/vec.h"

#define EXTENSION_MULTI_SEGMENT "x-apim-multi-segment" /* of a parameter */
#define EXTENSION_JSON_TYPES "x-apim-json-types"

enum {
	RULES_MAX = 256, /* in spec.operations */
};

struct model_mcp;
struct model_operation;
struct operation_bodies;
struct setting_row;

/* One place of a backend as the document names it. */
struct model_target {
	struct place place;
	const char *url;  /* an absolute URL, or NULL: */
	const char *name; /* a TargetEndpoint */
	const char *key;  /* cached by backend_key.c, or NULL */
};

/* A backend, with all that the contract says of it but the URLs of TargetEndpoints. */
struct model_endpoint {
	struct place place;
	struct vec targets;		   /* struct model_target *, at least one */
	struct contract_endpoint contract; /* without urls */
	bool is_used;			   /* compile.c: by an operation */
	size_t number;			   /* compile.c: in the contract, when it is used */
};

/* One entry of a `security` list. */
struct model_name {
	struct place place;
	const char *name;
	const char *scheme; /* type of the document's own scheme of that name: "oauth2", "basic",
			       "apiKey", …; NULL: none */
	size_t entry;	    /* of the list: names of one entry belong together */
	enum key_place in;  /* an apiKey's place, as the document says it */
	struct vec scopes;  /* const char *, sorted, each once */
	const struct toolkit_security *security; /* requirement.c: what the name refers to */
	bool is_of_policy; /* the name has API_POLICY_PREFIX, and no team wrote it */
	bool stands_in;	   /* that is the default Security, for lack of one of the scheme's type */
	const char *place_name; /* NULL: it does not say */

	const char *bound_scheme; /* the scheme that has bound this listed Security, or NULL */
	bool has_own_place;	  /* it is one of two keys, and so must be at its scheme's place */
};

/* A `security` list: the union of its entries. */
struct model_security {
	struct place place;
	bool has_empty_entry;
	bool has_stand_in; /* see model_name; also if its entry was dropped */
	bool is_refused;   /* as for operation_refuse, for each operation with this list */
	bool is_copy;	   /* setting/access.c made it for one operation */
	bool is_bound; /* the document's schemes restrict the listed Securities: see binding.h */
	/* Bit i is set if no scheme binds the API's Security i, and this list keeps it out. */
	uint16_t unbound;
	/* The operation whose scopes apply to all names, so that an API key alone is not enough. */
	const struct model_operation *scoped_operation;
	struct vec names;  /* struct model_name * */
	struct vec scopes; /* const char *, sorted, each once */
	const struct accepted
		*accepted; /* compile.c: what the names came to; NULL: not looked up yet */
};

/* A throttling tier as a document names it. */
struct model_tier {
	const char *name; /* NULL: none */
	struct place place;
};

/* A script as a document has it. */
struct model_script {
	struct place place;
	const char *text;			/* scripts.c: its name until it is looked up */
	const struct contract_script *contract; /* scripts.c: what became of it */
};

struct model_hooks {
	struct model_script *request; /* NULL: none */
	struct model_script *response;
};

/* A parameter in the terms of OpenAPI 3, with the defaults filled in. */
struct model_parameter {
	struct place place; /* the target of its `$ref`; without a target, the `$ref` itself */
	const char *name;   /* "" if it has none */
	enum parameter_in in;
	enum parameter_style style; /* in Swagger 2, from collectionFormat */
	bool explode;
	bool required; /* always true in the path */
	bool allows_empty;
	bool allows_reserved;
	struct place schema;  /* in Swagger 2 the parameter itself, unless it is the body */
	struct place content; /* a media type with a schema; replaces style, explode and schema */
};

/* One rule of spec.operations, for one document. */
struct model_rule {
	struct place place;
	struct vec rows; /* struct setting_row *: those of the settings that it has */
	/* The forms of its `match`; NULL: another form. */
	const char *operation_id;
	const char *shape; /* "GET /items/{}" */
	const char *tag;
	const char *prefix; /* a template that ends with a wildcard; may stand beside `resolved` */
	/* If the prefix, or the path of its route, looks like a regular expression: a template for
	 * the calls that it may be meant for. */
	const char *pattern;
	bool is_optional;
	bool is_for_all;	     /* "*" */
	const struct json *resolved; /* a list: "GET /items/{id}" */
	struct vec operations;	     /* struct model_operation *: those that it matches */
	/* Its method and path, if no operation has them and routes refuse them instead; or NULL. */
	const char *refused_call;

	struct model_endpoint *backends; /* shared by its operations; NULL until one needs it */
	bool is_route;	 /* it is part of a struct model_route, and has no `match` */
	bool is_derived; /* nobody has written it: see rule_derive */
};

/* One entry of spec.routes. It has an operation for each of its methods. */
struct model_route {
	struct model_rule rule; /* its settings, without `path` and `methods` */
	const char *name;	/* the template, after the methods if it lists any: "GET,PUT /x" */
	const char *template;	/* decoded */
	unsigned int methods;	/* without HEAD, and without those of another route for this path */
	const struct contract_api *api; /* of its model, which names the bits of `methods` */
	bool lists_methods;
	bool takes_undocumented; /* see compiler/guard/undocumented.h */
	bool has_last_slash;
};

struct model_operation {
	struct place place;
	enum method method;
	const char *template; /* decoded; a joined operation keeps its own names of parameters */
	const char *id;	      /* unique: operation_id, or else "GET /path" */
	/* NULL if the operation is documented. Otherwise the route is its first rule, and `place`
	 * is the route's, without a value. */
	struct model_route *route;
	const char *operation_id;  /* as written; NULL: none */
	const struct json *tags;   /* a list; NULL: none. A bundle has no tags */
	struct vec parameters;	   /* struct model_parameter *: its own, then those of its path item
				      that it does not override */
	struct place request_body; /* may be a `$ref` */
	struct place responses;
	const struct json *consumes; /* Swagger 2: its own list, or else the root's */
	const struct json *produces;
	struct vec rules;		   /* struct model_rule *: those that match, in order */
	const struct vec *required_scopes; /* x-apim-scopes; NULL: none */
	bool has_last_slash;		   /* in the document; template lacks it */
	bool is_hidden;
	bool is_mocked;
	bool secured;
	bool optional;			 /* a client certificate is enough */
	struct model_security *security; /* NULL or without names: the default Security */
	const struct vec *scopes;	 /* const char * */

	/* The route with `undocumented` from which a documented operation inherits, or NULL. */
	struct model_route *forwarder;
	const struct model_rule
		*inherited;	/* the first rule, with that route's settings, or NULL */
	bool has_guards_of_get; /* it is a HEAD that would have lacked some */
	bool is_carved; /* an optional rule has given this path of a route its own operation */

	struct model_security *securities; /* the `security` of a rule, or NULL */
	/* The document's list, even if Securities have replaced it in `security`. May be NULL. */
	const struct model_security *declared_security;
	struct vec key_locations; /* struct model_name *: see document/key_locations.h */

	struct model_endpoint *production; /* NULL: none */
	struct model_endpoint *sandbox;
	struct model_tier tier; /* none if the root has one */
	struct model_hooks hooks;
	struct place item;		    /* the path item around it */
	struct contract_operation contract; /* what extension.c reads */
	struct vec twins;		    /* struct model_operation *: joined with this one */
	struct vec examples; /* struct contract_example *: they answer instead of an endpoint */
	struct operation_bodies *bodies; /* body.c; NULL: not validated */
	/* If contract.is_refused: those whose guards it has lost (struct stricter *), or NULL. */
	struct vec *stricter;
	struct vec refused_templates; /* const char *: see operation_refuse_part */
	/* The wider operations at its backend (see guard/trusted_headers.h), or NULL. */
	struct vec *header_sources;
};

struct stricter {
	struct model *model;
	const struct model_operation *op;
};

static inline bool operation_takes_undocumented(const struct model_operation *op)
{
	return op->route && op->route->takes_undocumented;
}

struct model_path {
	struct place place;
	const char *template;	      /* decoded */
	uint32_t ending;	      /* enum path_ending */
	uint32_t matrix;	      /* as in the contract */
	uint32_t spanning;	      /* the same */
	struct vec operations;	      /* struct model_operation *, by method; without hidden ones */
	uint32_t hidden;	      /* as in the contract */
	uint32_t removed;	      /* those of them that an overlay has removed */
	struct vec hidden_operations; /* struct model_operation *: the others */
	const struct model_operation *others_are_like; /* as in the contract, or NULL */
	bool is_route; /* a documented path has only carved operations of routes */
};

struct model {
	struct reader reader;
	const struct setting_row *settings; /* the table of extension.c */
	size_t n_settings;
	struct place fields;		    /* of the API */
	struct vec rules;		    /* struct model_rule * */
	struct rule_index *rule_index;	    /* private to setting/rule.c */
	struct vec routes;		    /* struct model_route * */
	struct vec policies;		    /* of policy/apply.c, the weakest first */
	struct vec changes;		    /* struct toolkit_change * */
	struct model_security *securities;  /* x-apim-security, or NULL */
	struct model_endpoint *backends;    /* x-apim-backends; NULL: none */
	struct model_endpoint *production;  /* what operations inherit; may be NULL */
	struct contract_affinity *affinity; /* x-apim-session-affinity, or NULL */
	struct contract_ejection *ejection; /* x-apim-ejection; NULL: none */
	struct contract_breaker *breaker;   /* x-apim-circuit-breaker, or NULL */
	struct contract_codes retry_on;	    /* x-apim-retry-on */
	bool has_default_breaker;  /* a policy's default, which yields to an endpoint's own */
	bool has_default_retry_on; /* the same */
	struct model_mcp *mcp;	   /* NULL: the API has no MCP endpoint */
	const char *title;
	const char *version; /* the published one */
	const char *info_version;
	const char *mode;
	const char *base_path;	      /* decoded; NULL: wrong */
	struct place base_path_place; /* x-wso2-basePath, servers, basePath, or the root */
	struct model_tier tier;
	struct model_hooks hooks;
	struct contract_api contract;	     /* what extension.c reads */
	struct contract_operation inherited; /* what operations begin with */
	bool is_stub; /* the API has no document of its own: see document/stub.h */
	bool has_interceptors;
	bool has_backend_paths;
	bool forwards_shared_tokens; /* a policy sets forwardToken */
	bool has_default_limits;     /* rateLimits is from the defaults of a policy */
	struct vec rate_limits;	     /* struct model_tier *: of the root and of all operations */
	struct vec hidden;    /* const struct json *: hidden operations, and paths with no others */
	struct vec paths;     /* struct model_path *, by template */
	struct vec targets;   /* struct model_target *: every one the document names, used or not */
	struct vec endpoints; /* struct model_endpoint * */
	size_t n_refused;     /* how often the operation_refuse functions have changed something */

	/* What readers have made of large values that many operations share, by their JSON. It also
	 * has the operations of setting_find_peer. */
	struct map shared_values;
};

/* The method for a key of a path item; METHOD_OTHER if the key names no operation. */
enum method model_method_of(const struct reader *r, const char *key);

/* "%20" → " ". Returns NULL for an invalid escape, "%00" or "%2F". */
char *model_path_decode(struct arena *a, const char *text);

/* Rewrites a last segment "{*}", which is how Fastify describes a wildcard, to "*". */
void model_path_respell_wildcard(char *path);

/* The template that a key of `paths` stands for. NULL: as for model_path_decode. */
char *model_path_template(struct arena *a, const char *key);

/* Returns the paths (struct model_path *) by their contract_template_shape. */
struct map model_paths_by_shape(struct arena *a, const struct model *m);

/* Returns the path's operation with this method, even if it is hidden, or NULL. */
const struct model_operation *model_path_find_operation(
	const struct model_path *p, enum method method);

/* Returns a hidden operation of the API's backend, in place of one that an overlay has removed. */
const struct model_operation *operation_removed(
	const struct model *m, enum method method, const char *template);

/* Works like model_path_find_operation, but also returns an operation that has been removed. */
const struct model_operation *model_path_operation(
	const struct model *m, const struct model_path *p, enum method method);

/* Returns the name of the operation's method, even if that is an application's own. */
const char *operation_method(const struct model_operation *op);

/* Returns whether op stands for one of the API's other methods in a route without `methods`. Such
 * operations are compared like all others, and route/unlisted.h decides whether they get calls. */
bool operation_is_unlisted(const struct model_operation *op);

/* Returns whether the operation calls no backend, because it is hidden or has `respond`. */
bool operation_is_closed(const struct model_operation *op);

/* Returns whether the rule matches the operation. It may belong to another model with the same
 * fields. */
bool operation_has_rule(const struct model_operation *op, const struct model_rule *rule);

/* Makes the gateway refuse all calls of an operation, as a consequence of reader_refuse_edit. The
 * second function also records the operation whose guard it lacks. */
void operation_refuse(struct model *m, const struct model_operation *op);
void operation_refuse_for(struct model *m, const struct model_operation *op,
	struct model *stricter_model, const struct model_operation *stricter);

/* Works like operation_refuse for the calls that match a narrower template. */
void operation_refuse_part(struct model *m, const struct model_operation *op, const char *template);

void operation_add_header_source(
	struct model *m, const struct model_operation *op, const struct model_operation *wider);

/* Calls operation_refuse for each operation and route. */
void model_refuse_all(struct model *m);

/* Returns the place of Swagger 2's "consumes" or "produces" that applies to the operation. */
struct place operation_media_list(
	struct reader *r, const struct model_operation *op, const char *key);

/* Returns "the route GET /login" or "GET /orders", for messages. */
const char *operation_describe(struct arena *a, const struct model_operation *op);

/* For a key of `responses`: "200" → 200, "2XX" → 2, "default" → 0. False for any other key. */
bool model_status_parse(const char *key, uint16_t *ret);

/* Returns whether the operation is secured, or is open and identifies its callers. */
bool model_checks_credentials(const struct model_operation *op);

/* struct model_security *, each once: those of the operations that check credentials, or of the
 * others. */
struct vec model_security_lists(struct arena *a, const struct model *m, bool secured);

/* Returns the Securities that replace the operation's schemes: a rule's, or else the API's. Returns
 * NULL if the document's schemes apply. */
static inline const struct model_security *model_securities(
	const struct model *m, const struct model_operation *op)
{
	return op->securities ? op->securities : m->securities;
}

/* Returns whether the operation may accept only some of the API's Securities. The gateway needs
 * the others, too, because their deny lists still apply. */
static inline bool operation_omits_securities(
	const struct model *m, const struct model_operation *op)
{
	return m->securities && (op->securities || (op->security && op->security->is_bound));
}

/* The operation has a `security` of its own, and does not inherit the root's. */
bool model_security_is_own(const struct model_operation *op);

#endif
