/* Everything that one API is made from, looked up in the world: its own fields, documents,
 * Securities, TargetEndpoints, configuration.
 *
 * Filled as far as the world goes, so that `needs` can use it round after round. What is wrong is a
 * problem of the condition it belongs to.
 */
#ifndef API_SVC_INPUTS_INPUTS_H
#define API_SVC_INPUTS_INPUTS_H

#include "compiler/toolkit.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/api/mode.h"
#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"
#include "lib/conf/conf.h"

struct json;
struct needs;
struct policies;
struct world;

enum problem_kind {
	PROBLEM_INVALID,    /* Accepted is False */
	PROBLEM_UNRESOLVED, /* ResolvedRefs is False */
	PROBLEM_TOLERATED,  /* so it is here, but the gateway is rolled out all the same */
};

struct problem {
	enum problem_kind kind;
	const char *reason; /* NULL: there is none */
	const char *message;
};

/* One OpenAPI document as found in its ConfigMap. */
struct definition {
	const char *config_map;
	const char *key;   /* file name in it */
	const char *bytes; /* as stored: text or gzip. Of several entries: merged */
	size_t n;
};

/* A TargetEndpoint that is not in the gateway's pod. */
struct backend {
	struct ref ref;
	const char *url;
	bool has_workload; /* false if it refers to an existing Service */
	bool is_serverless;
};

/* The gateways that have an API. There are several while it moves. A gateway is the name of a
 * SharedGateway, or NULL for the API's own pods. The API wants api.shared_gateway. */
struct gateways {
	const char *routed; /* the gateway that the API's Service selects now */
	struct vec shared;  /* const char *: the SharedGateways that it has joined */
	bool has_own_pods;  /* the object has its own Deployment, or wants one */
};

/* A Secret that a SharedGateway's hosts name. */
struct host_certificate {
	const char *secret;
	const char *host;	   /* the first that names it */
	const struct json *object; /* NULL if it is missing */
};

/* A return to an earlier image. */
struct rollback {
	const struct json *entry;	  /* of status.history; NULL if there is no rollback */
	const struct json *newest_scopes; /* see rollback_newest_scopes */
	const char *stricter_operation;	  /* see rollback_stricter_operation */
};

/* A SharedGateway uses this struct, too. It has no documents, and only the fields for pods. */
struct inputs {
	const struct world *world;
	struct arena *arena;
	const char *ns;
	const char *name;
	bool is_shared_gateway; /* the object is a SharedGateway, and not an API */

	struct api api;
	struct gateways gateways;
	struct findings findings; /* of the API's own fields */
	struct conf conf;
	enum operator_mode configured_mode; /* conf.mode, before spec.httpRoute overrides it */

	struct findings conf_findings; /* of the operator's configuration; never fatal */
	struct findings own_findings;  /* of the namespace's own mgw-deployment-configs */
	struct vec api_policies;       /* struct selected_policy *, by name */
	enum mode mode;
	struct rollback rollback;
	struct vec sources;  /* const char *: the ConfigMaps that spec.definition names */
	bool is_on_laptop;   /* the gateway will run without a cluster */
	bool no_credentials; /* spec.image is of a repository whose images may not see any */

	struct definition *definitions;
	struct toolkit_document *documents; /* parallel to definitions */
	size_t n_documents;		    /* those that were found */
	struct toolkit_scan scan;	    /* empty as long as a document is missing */
	bool scanned;

	struct toolkit_security *securities;
	size_t n_securities;
	const struct json *served_securities; /* see rollout/served_securities.h; may be NULL */
	bool had_own_default;	/* the API has used its namespace's own default Security */
	struct vec compromised; /* const char *: those that trust SECURITY_SAMPLE_KEY */
	struct toolkit_endpoint_ref *endpoints;
	size_t n_endpoints;
	struct vec backends; /* struct backend *: of the same TargetEndpoints */
	struct toolkit_certificate *certificates;
	size_t n_certificates;
	struct vec client_authorities;	  /* const char *: PEM, of Secret gateway-clients */
	const char *damaged_authority;	  /* an entry of that Secret; NULL: none */
	const char *tls_certificate;	  /* PEM, of spec.tlsSecretName */
	struct vec host_certificates;	  /* struct host_certificate *, by Secret */
	struct toolkit_document *scripts; /* hooks that documents may name */
	size_t n_scripts;
	struct json *sidecars; /* containers of TargetEndpoints that run in the gateway's pod */

	const struct policies
		*policies;	  /* of the tiers that documents name, and of all that tokens may */
	struct vec missing_tiers; /* const char * */
	struct vec retired_plans; /* const char *: those in `policies` that were deleted */

	struct vec service_calls; /* of api-svc/inputs/backend_services.c */

	struct vec problems; /* struct problem * */
};

/* The status records a child of this kind. */
bool inputs_have_child(const struct inputs *in, enum kind kind);

/* The API is made with this object of the configuration: only what the mode looks at, a change of
 * the rest is no news. */
bool inputs_use(const struct inputs *in, enum conf_object o);

void inputs_problem(struct inputs *in, enum problem_kind kind, const char *reason, const char *fmt,
	...) PRINTF_LIKE(4, 5);

/* All problems of that kind as one, with the reason of the first. */
struct problem inputs_problems(const struct inputs *in, enum problem_kind kind);

/* No problem keeps the API from being built and rolled out. */
bool inputs_are_valid(const struct inputs *in);

/* A problem: spec.image may not see that object. */
void inputs_withhold(struct inputs *in, const char *what, const char *name);

/* Returns the child of this kind that has the object's own name, or NULL if it was not read, is
 * missing, or is not labelled as a child. */
const struct json *inputs_own_child(const struct inputs *in, enum kind kind);

/* Returns whether the stored status is Reconciling or Stalled. */
bool inputs_are_unsettled(const struct inputs *in);

#endif
