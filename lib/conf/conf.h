/* The operator's configuration: ConfigMaps of its namespace as one struct with defaults.
 *
 * Read anew for every object in hand, from objects that the service asked for (conf_object), so
 * that a change of configuration is a change of an input like any other. Total: a key that is
 * missing or not valid keeps its last valid value, which ConfigMap operator-status holds
 * (conf_input.kept), and is a finding ("controller-config.hpaMaxReplicas"); a key that never had a
 * valid value has its default. Every key that the original knew is known here: honoured, or listed
 * as without effect.
 */
#ifndef LIB_CONF_CONF_H
#define LIB_CONF_CONF_H

#include <stddef.h>
#include <stdint.h>

#include "lib/api/object.h"
#include "lib/api/resources.h"
#include "lib/base/vec.h"

struct arena;
struct conf_pod;
struct findings;
struct json;

/* Where configuration stands. A service asks for those it uses. */
enum conf_object {
	CONF_CONTROLLER, /* ConfigMap controller-config */
	CONF_APIM,	 /* ConfigMap apim-config */
	CONF_REGISTRY,	 /* ConfigMap docker-registry-config */
	CONF_HPA,	 /* ConfigMap hpa-configs */
	CONF_KANIKO,	 /* ConfigMap kaniko-arguments */
	CONF_INGRESS,	 /* ConfigMap ingress-configs */
	CONF_ROUTE,	 /* ConfigMap route-configs */
	CONF_ISTIO,	 /* ConfigMap istio-configs */
	CONF_MOUNTS, /* ConfigMap mgw-deployment-configs; the API's namespace may have one, too */
	CONF_ANALYTICS, /* ConfigMap analytics-config: of no effect, but told */
	CONF_GATEWAY,	/* ConfigMap gateway-configs */
	CONF_OBJECTS,
};

const char *conf_object_name(enum conf_object o); /* "controller-config", … */

/* ConfigMap of the operator's namespace: what is wrong with the configuration, and the last valid
 * value of every key. Written by security-svc, read by all services. */
#define CONF_STATUS "operator-status"
#define CONF_STATUS_VERSION "OperatorVersion"

/* Credentials in the form of the first releases: Secret with username and password. Which Secret is
 * to be used is conf.registry.secret; it is not part of the configuration. */
#define CONF_DOCKER_SECRET "docker-secret"

enum operator_mode {
	OPERATOR_DEFAULT,    /* LoadBalancer Services */
	OPERATOR_CLUSTER_IP, /* all others use ClusterIP Services */
	OPERATOR_INGRESS,
	OPERATOR_ROUTE,
	OPERATOR_ISTIO,
	OPERATOR_GATEWAY,
};

const char *operator_mode_name(enum operator_mode mode); /* "default", … */

enum conf_builder {
	BUILDER_UNSET,	/* append with buildNamespace, otherwise kaniko */
	BUILDER_KANIKO, /* a Job runs Kaniko's executor, as root */
	BUILDER_APPEND, /* a Job without root adds a layer */
	BUILDER_DIRECT, /* builder-svc adds it, without a Job */
};

enum registry_type {
	REGISTRY_NONE, /* not configured: nothing can be built */
	REGISTRY_DOCKER_HUB,
	REGISTRY_AMAZON_ECR,
	REGISTRY_GCR,
	REGISTRY_HTTP, /* without TLS */
	REGISTRY_HTTPS,
	REGISTRY_QUAY,
};

struct conf_registry {
	enum registry_type type;
	const char
		*repository; /* "registry.example:5000/gateways", without scheme; NULL: not set */
	bool insecure;	     /* plain http */
	const char *secret;  /* in the system namespace, for the push */
	bool secret_is_userpass; /* it holds username and password, not .dockerconfigjson */
	const char *ca;		 /* PEM of a private authority; NULL: none */
	bool allows_loopback;	 /* for services and builds that do not run in pods */
	bool is_single;		 /* all images are tags of one repository */
	struct vec pull_secrets; /* const char *: Secrets in the API's namespace */
	const char *pull_secret; /* in the system namespace, for gateways; NULL: not set */
	/* const char *: repositories of images that may see credentials; "own": the one above,
	 * "*": every one. */
	struct vec images_with_credentials;
	/* Nodes pull the images of pod_host from node_host. Both are NULL if registryHostOnNodes is
	 * not set. */
	const char *pod_host;
	const char *node_host;
};

/* How gateways are reached from outside. Of an Ingress: */
struct conf_ingress {
	const char *resource; /* its name is <resource>-<api> */
	const char *host;
	const char *port;		/* of the Service: "https" or "http" */
	const char *tls_secret;		/* in the API's namespace; NULL: no TLS */
	const char *class_name;		/* for spec.ingressClassName; may be NULL */
	const char *class;		/* that name, or else the class annotation; may be NULL */
	const struct json *annotations; /* never NULL */
};

/* Of Routes, one for each base path: */
struct conf_route {
	const char *resource; /* its name is <resource>-<api>-<base path> */
	const char *host;
	const char *port;		/* of the Service, as the termination wants it */
	const char *termination;	/* "edge", "reencrypt", "passthrough"; NULL: no TLS */
	const struct json *annotations; /* never NULL */
};

/* Of an Istio VirtualService: */
struct conf_istio {
	const char *gateway; /* of Istio: "name", of the API's namespace, or "namespace/name" */
	const char *host;
	bool tls; /* passed through to the gateway by server name */
	int64_t tls_port;
	const struct json *cors; /* in Istio's shape; NULL: none */
};

/* Of an HTTPRoute: */
struct conf_http_route {
	const char *gateway; /* "name", of the API's namespace, or "namespace/name" */
	const char *section; /* a listener of it; NULL: all */
	const char *host;    /* NULL: those of the listeners */
	const char *port;    /* of the Service: "https" or "http" */
	bool disables_timeout;
};

/* A ConfigMap or Secret of the administrator that gateways, or the Jobs that build them, see. */
struct conf_mount {
	enum kind kind;
	enum kind mounted_as; /* of the copy, if there is one; else the same */
	const char *name;
	const char *ns;	      /* where it stands */
	bool copied;	      /* that is another namespace than the API's: a copy is mounted */
	bool kaniko;	      /* into the Job; otherwise into the gateway */
	const char *path;     /* NULL: its entries become environment variables */
	const char *sub_path; /* one entry, as the file `path`; NULL: all, in the folder `path` */
};

/* What is mounted: the object itself or its copy, `<api>-mount-<name>`. */
char *conf_mount_name(struct arena *a, const struct conf_mount *m, const char *api);
#define CONF_MOUNT_COPY "-mount-"

/* Traces of calls. */
struct conf_tracing {
	bool enabled;
	const char *endpoint; /* http://host:port of a collector; NULL: there are none */
	const char *ratio;    /* of calls that nobody else decided about: "0" to "1" */
	const char *host;     /* as in the original: part of endpoint unless that is said */
	int64_t port;
};

struct conf_probe {
	int64_t delay_s;
	int64_t period_s;
};

struct conf {
	const char *toolkit_image;
	const char *runtime_image;
	const char *kaniko_image;
	enum conf_builder builder;
	struct resources build_resources; /* of each container; NULL: the default */
	const char *build_service_account;
	const char *build_namespace; /* NULL: a build runs in the namespace of its API */
	bool cluster_user_ids;	     /* pods name no user: OpenShift assigns one */

	struct resources gateway; /* complete */
	const char *max_cpu;	  /* that an API may ask for; NULL: the limit above */
	const char *max_memory;
	struct vec tolerated_taints; /* const char *: keys that an API may tolerate */
	struct resources backend;    /* complete; for what a TargetEndpoint does not say */

	/* NULL: not set. See lib/conf/pod.h. */
	const struct conf_pod *gateway_pod;
	const struct conf_pod *build_pod;

	struct conf_probe startup; /* no key: every second, without delay */
	struct conf_probe readiness;
	struct conf_probe liveness;

	int64_t cpu_percent;	      /* of the request, that autoscalers aim at; 0: not set */
	int64_t target_millicores;    /* of gateways, without cpu_percent; 0: not set */
	int64_t scale_up_window_s;    /* how long load has to last before pods are added */
	int64_t max_replicas;	      /* of gateways */
	int64_t backend_max_replicas; /* of backends that do not say */
	const struct json *metrics;   /* autoscaling/v2 metrics for gateways; NULL: not set */
	const struct json *backend_metrics; /* and for backends; never NULL */

	enum operator_mode mode;
	int64_t trusted_proxies; /* in front of gateways; -1: by the mode */
	bool mode_is_known;	 /* a valid value was found, or kept; false: mode is a guess */
	bool deploy;		 /* false: stop when the image is there */
	/* Namespaces whose TargetEndpoints the APIs of all may name; "*": every one. */
	struct vec shared_endpoint_namespaces;
	bool observability;	  /* the metrics port is part of the Service */
	bool network_policies;	  /* each gateway gets one */
	bool keep_client_address; /* load balancers get externalTrafficPolicy Local */
	int64_t balancer_delay_s; /* how long a deleted pod keeps accepting; -1 if it is not set */
	bool trust_sample;     /* the default Security accepts tokens of the sample certificate */
	bool tenant_isolation; /* the rules of docs/security.md bind the authors of APIs */
	struct vec service_annotations; /* const char *: keys that tenants may set; or prefixes with
					   a star */
	const struct json *allowed_hosts; /* {"shop":["*.shop.example"]}; NULL: not set */
	struct vec inherited_labels;	  /* const char *: keys */
	struct vec balancer_classes;	  /* const char *: those that tenants may choose */

	const struct json *default_service_annotations; /* never NULL */
	struct conf_ingress ingress;
	struct conf_route route;
	struct conf_istio istio;
	struct conf_http_route http_route;

	struct vec mounts;		 /* struct conf_mount * */
	const struct json *host_aliases; /* as in a pod; NULL: none */

	struct conf_registry registry;
	struct vec kaniko_arguments; /* const char * */

	int64_t http_port;
	int64_t https_port;
	const char *log_level; /* "ERROR", "WARN", "INFO", "DEBUG", "TRACE" */
	bool https_only;
	bool verify_hostname;
	int64_t api_key_max_s; /* 0: a key may last for ever */
	bool limit_headers;    /* answers say how much of a limit is left */
	struct conf_tracing tracing;
	bool usage;		/* how APIs are used is published on the bus, */
	int64_t usage_seconds;	/* so often */
	bool portal_usage;	/* it is published, too, while a portal is installed */
	bool validate_requests; /* bodies against the documents' schemas */
	bool validate_responses;
	int64_t hook_ms; /* what one run of a hook may take */
	int64_t hook_kilobytes;
	bool token_cache;
	int64_t token_cache_entries;
	int64_t token_cache_ms; /* how long a key manager's word is believed */
	const char *jwt_header;
	bool backend_jwt; /* gateways tell backends who calls: */
	const char *backend_jwt_issuer;
	struct vec backend_jwt_audience; /* const char * */
	const char *backend_jwt_dialect;
	struct vec backend_jwt_restricted; /* const char *: claims that are not repeated */
	int64_t backend_jwt_ms;
};

/* Images that are used unless the configuration names others. NULL where the caller needs none. */
struct conf_images {
	const char *toolkit;
	const char *runtime;
	const char *kaniko;
};

struct conf_input {
	const struct json *objects[CONF_OBJECTS]; /* NULL: missing or not asked for */
	/* Last valid values of an object's keys, as conf_valid returned them. NULL: there are none,
	 * or the object was not asked for. */
	const struct json *kept[CONF_OBJECTS];
	bool is_missing[CONF_OBJECTS]; /* it was asked for, and does not exist */
	struct conf_images images;
	const char *ns;	       /* of the API in hand, for CONF_MOUNTS; NULL: of no one */
	const char *mounts_ns; /* where that object stands */
};

/* Adds a ConfigMap that was read from the cluster, together with CONF_STATUS. Each is NULL if it
 * does not exist. */
void conf_input_set(struct conf_input *in, enum conf_object o, const struct json *object,
	const struct json *status);

void conf_read(struct arena *a, const struct conf_input *in, struct conf *ret, struct findings *f);

/* Returns conf.inherited_labels for a service that needs no other key. The arguments are the
 * ConfigMaps controller-config and CONF_STATUS, and may be NULL. */
struct vec conf_inherited_labels(
	struct arena *a, const struct json *controller, const struct json *status);

/* Tenant isolation: adds to c those mounts of a namespace's own configuration that change nothing
 * of the administrator's. Each other one is a finding. */
void conf_add_own_mounts(
	struct arena *a, struct conf *c, const struct conf *own, struct findings *f);

/* An API of that namespace may be served at this host and base path ("": the whole host).
 * is_shared: the host is the one that the configuration gives to all APIs. */
bool conf_host_is_allowed(
	const struct conf *c, const char *ns, const char *host, const char *path, bool is_shared);

/* Returns the namespace's first entry that allows only a path of the host, or NULL. */
const char *conf_host_find_path_entry(const struct conf *c, const char *ns, const char *host);

/* Returns a message that names each of the hosts (const char *) that the namespace may not serve as
 * a whole, or NULL if it may serve all. */
const char *conf_hosts_refusal(
	struct arena *a, const struct conf *c, const char *ns, const struct vec *hosts);

/* {"controller-config.operatorMode":"clusterIP",…}: the valid values of that object's keys that are
 * in force, set or kept. Keys that have their default are not part of it. */
struct json *conf_valid(struct arena *a, const struct conf_input *in, enum conf_object o);

/* The data of ConfigMap operator-status: ConfigurationValid, EveryKeyHasEffect and SecureDefaults,
 * each "True" or "False" and, on lines of their own, which keys and why; the version; and
 * conf_valid of every object. Total. */
struct json *conf_report(struct arena *a, const struct conf_input *in);

/* A key of that object that is known but has no effect in this version. */
bool conf_key_is_ignored(const char *object, const char *key);

enum {
	TAG_DOCUMENTS_DIGITS = 8,
};

/* Returns the end of an image's tag. Its first TAG_DOCUMENTS_DIGITS digits depend only on the
 * documents, so an operator of any version or configuration can compare them with its own. */
char *conf_tag_hash(struct arena *a, const char *documents_hash, const char *input_hash);

/* Returns the result of conf_tag_hash in an image's name, or NULL if its tag has another form. */
const char *conf_tag_hash_find(struct arena *a, const char *image);

/* <repository>/<namespace>.<api>:<tag base>-<tag hash>. A namespace has no dot,
 * so no two APIs share a repository. At Amazon somebody has to make each repository first, so all
 * share one, and namespace and API are the beginning of the tag. */
char *conf_image(struct arena *a, const struct conf_registry *r, struct ref api,
	const char *tag_base, const char *tag_hash);

/* That is the name of an image of this API; another API's, or one elsewhere, is not. */
bool conf_image_is_of(
	struct arena *a, const struct conf_registry *r, struct ref api, const char *image);

/* Returns the name under which nodes pull an image, or NULL for NULL. Only a
 * container's image has this name. Builds, statuses and events keep the original one, so that a
 * change of registryHostOnNodes rebuilds nothing. */
const char *conf_image_on_nodes(struct arena *a, const struct conf_registry *r, const char *image);

bool conf_registry_is_docker_hub(struct arena *a, const struct conf_registry *r);

/* A gateway of this image may see credentials. */
bool conf_image_gets_credentials(struct arena *a, const struct conf_registry *r, const char *image);

/* The content of .dockerconfigjson for a Secret that has that entry, username and password, or a
 * Google service account's key (gcr_key.json, for type GCR); NULL when it has nothing of these: a
 * registry that asks for no password. */
char *conf_docker_config(struct arena *a, const struct conf_registry *r, const struct json *secret);

/* The same for one user of the registry. */
char *conf_docker_login(
	struct arena *a, const struct conf_registry *r, const char *username, const char *password);

#endif
