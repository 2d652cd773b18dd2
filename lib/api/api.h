/* spec of kind API, decoded: three published schemas as one model.
 *
 * Total: any JSON value gives a struct; what is wrong is a finding. Strings are borrowed from the
 * object or live in the arena.
 */
#ifndef LIB_API_API_H
#define LIB_API_API_H

#include <stdint.h>

#include "lib/api/mode.h"
#include "lib/api/resources.h"
#include "lib/base/vec.h"

struct arena;
struct findings;
struct json;

/* In a namespace of APIs: a Secret with entry "key", by which replicas of its gateways know each
 * other, and a headless Service by which they find each other. */
#define API_REPLICAS "mgw-replicas"

/* A member that is added to the settings of an API with routes. With the API's namespace, the
 * compiler can tell which host names mean the same Service. */
#define API_SETTING_NAMESPACE "namespace"

struct api_env {
	const char *name;
	const char *value; /* "" when nothing follows the = */
};

/* An item of spec.portal.plans. */
struct api_plan {
	const char *name;  /* of a tier of type subscription */
	const char *title; /* for people; NULL: the name */
	bool approval;
	bool customers; /* it is offered to the portal's role customer */
	bool one_per_owner;
};

/* spec.portal: how the portal lists it. */
struct api_portal {
	const char *state;	/* "PUBLISHED", as kind PortalAPI has it */
	const char *visibility; /* "public", "signedIn" or "roles": */
	struct vec roles;	/* const char * */
	bool approval;		/* a subscription waits for the publisher */
	const char *sunset;	/* "2027-06-30", when a deprecated API ends; NULL: not known */
	const char *category;	/* its heading in the catalogue; NULL: none */
	const char *successor;	/* the API of this namespace that replaces it; NULL: none */
	struct vec plans;	/* struct api_plan *, each name once */

	/* {"<scope>": ["<group>"]}, or NULL. The portal grants these scopes only to those groups.
	 */
	const struct json *scope_groups;
};

/* spec.httpRoute. A member that is NULL or empty comes from ConfigMap gateway-configs. */
struct api_http_route {
	bool is_set;
	const char *gateway;
	const char *gateway_ns; /* NULL: that of the API */
	const char *section;
	struct vec hostnames; /* const char * */
};

struct api {
	/* Names: const char *, each once, in order. */
	struct vec definitions;		  /* ConfigMaps of the OpenAPI texts */
	struct vec overlays;		  /* ConfigMaps of corrections to them */
	struct vec ballerina;		  /* ConfigMaps of interceptors, which stop the build */
	struct vec java;		  /* the same */
	struct vec hooks;		  /* ConfigMaps of scripts, *.lua */
	struct vec endpoint_certificates; /* Secrets with keys alias and certificate.crt */

	enum mode mode; /* of spec; MODE_UNSET: not said */
	int64_t replicas;
	bool override;
	bool has_only_routes; /* `definitions` is empty, and a generated stub is the document */
	struct vec backend_secrets; /* const char *: Secrets with credentials for backends */
	struct vec env;		    /* struct api_env *, each name once */
	struct vec hosts;	    /* const char *: a member's hosts, normalised */
	struct vec listed_hosts;    /* struct host *: spec.hosts of a SharedGateway */
	struct api_portal portal;
	struct api_http_route http_route;
	const struct json *settings; /* the fields with FIELD_SETTING, unchecked; NULL: none */

	/* NULL: not said. */
	const char *from_service;   /* then the only definition is api_fetched_name() */
	const char *shared_gateway; /* the SharedGateway of which the API is a member */
	const char *version;
	const char *image; /* ready-made: nothing is built */
	const char *ingress_hostname;
	const char *update_timestamp;
	const char *rollback_to; /* the beginning of a digest in status.history */

	/* NULL or 0: as the operator's configuration says. */
	struct resources resources;
	int64_t max_replicas;
	int64_t cpu_percent;
	int64_t max_unavailable;
	int64_t drain_s;
	const struct json *node_selector;
	const struct json *affinity;
	const struct json *tolerations;
	struct vec spread_over; /* const char *: topology keys */
	const struct json *service_annotations;
	const char *service_type; /* NULL if the operator's mode decides */
	int64_t service_port;
	bool dual_stack;
	const char *balancer_class;
	struct vec balancer_ranges; /* const char * */
	bool redirects_http;
	struct vec acme_hosts; /* const char *, unchecked */
	const char *tls_secret;
};

extern const struct resources api_resource_paths;

/* spec.environmentVariables has the name. api: const struct api *, so that it serves as a callback.
 */
bool api_sets_variable(const void *api, const char *name);

/* The entry of the API's status.history with this digest prefix; "sha256:" is optional.
 * Returns NULL unless exactly one entry matches. */
const struct json *api_history_find(const struct json *object, const char *digest);

/* Returns the digest of status.image, or NULL if it is not known. A promoted image has it in its
 * reference. */
const char *api_image_digest(const struct json *image);

/* Returns the reference by which pods pull the image of status.image or of a history entry. It
 * includes the digest if that is known. */
const char *api_image_reference(struct arena *a, const struct json *image);

/* Returns the number of documents in the API's image. A stub counts as one. */
size_t api_document_count(const struct api *api);

/* The ConfigMap in which api-svc stores the document of spec.definition.fromService. */
char *api_fetched_name(struct arena *a, const char *api);

/* object: the whole API object. */
void api_decode(struct arena *a, const struct json *object, struct api *ret, struct findings *f);

/* Decodes a SharedGateway, which has listed_hosts and the API's fields for pods and Services. The
 * other members of *ret are zero. */
void shared_gateway_decode(
	struct arena *a, const struct json *object, struct api *ret, struct findings *f);

/* Returns the paths (const char *) of the fields for pods and Services that an API object sets,
 * such as "spec.drainSeconds". The CRD's default `replicas: 1` and empty values count as unset. */
struct vec api_pod_fields(struct arena *a, const struct json *object);

/* The mode in force, given x-wso2-mode of the only document (NULL: none; ignored with several): the
 * document's, else spec.mode, else privateJet; with several documents spec.mode, else shared. Never
 * MODE_UNSET; MODE_UNKNOWN comes with a fatal finding. Says which of the two was not used. */
enum mode api_effective_mode(const struct api *api, const char *document_mode, struct findings *f);

/* What the image tag begins with: info.version of the only document, or spec.version, else v1.0.0.
 * In characters that a tag can hold. */
char *api_tag_base(struct arena *a, const struct api *api, const char *info_version);

/* The field or object that names an interceptor, for the message; NULL: none. */
const char *api_interceptor(const struct api *api);

#endif
