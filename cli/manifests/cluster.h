/* An in-memory cluster: the objects of a folder, and those that the services' pure functions
 * generate from them. */
#ifndef CLI_MANIFESTS_CLUSTER_H
#define CLI_MANIFESTS_CLUSTER_H

#include "cli/manifests/manifest.h"
#include "lib/api/object.h"
#include "lib/base/multimap.h"
#include "lib/base/span.h"
#include "lib/base/vec.h"

#define CLUSTER_DEFAULT_NAMESPACE "default"

struct arena;
struct inputs;
struct json;
struct namespaces;
struct needs;
struct plan;
struct preview;
struct security;
struct world;
struct world_list;

struct cluster {
	struct arena *arena;
	struct map objects;    /* by kind, namespace and name; the last one with a name wins */
	struct multimap lists; /* the same objects by kind, and by kind and namespace */
	const struct cluster *shared; /* has the objects that `objects` lacks; may be NULL */
	const char *system_ns;
	bool is_complete;	/* an object that it lacks does not exist in the real cluster */
	const struct json *env; /* passed to each struct world */
	struct vec problems;	/* const char *: the messages of failed conditions */
	bool has_mesh;		/* it serves the kinds of Istio */
	/* If set, these functions read from a real cluster. An entry of `objects` hides the real
	 * object of its name. A list has struct object *. */
	const struct json *(*fetch)(void *arg, struct ref ref);
	struct vec (*list)(void *arg, const struct world_list *query);
	void *arg;
};

/* Sorts a list of struct manifest by namespace, so that the clusters of many namespaces can share
 * their objects. */
const struct namespaces *namespaces_of_manifests(struct arena *a, const struct vec *manifests);

/* Builds the cluster for the APIs of one namespace, and reconciles its Securities and
 * RateLimitings. A NULL ns selects the APIs without a namespace, to which every APIPolicy applies.
 */
struct cluster cluster_of_namespace(
	const struct namespaces *all, const char *ns, const char *key_seed);

/* Reconciles all Securities and RateLimitings, and stores what their services would write. Each
 * plan is passed to `visit`, unless that is NULL. */
void cluster_run_services(
	struct cluster *c, void (*visit)(void *arg, const struct plan *p), void *arg);

/* Gathers objects until `needs` asks for no more, and returns an empty plan for that world. */
struct plan *cluster_plan_begin(const struct cluster *c, struct ref root,
	void (*needs)(const struct world *w, struct needs *n));

/* Returns the reference under which the cluster stores a manifest's object. */
struct ref cluster_ref(const struct json *manifest);

/* Returns the object, or NULL if it does not exist. */
const struct json *cluster_get(const struct cluster *c, struct ref ref);

/* Decodes a Security that cluster_get has returned, and ignores its errors. A stored Security is
 * decoded only once, because many APIs may share its consumers. */
const struct security *cluster_decode_security(const struct cluster *c, const struct json *object);

/* Returns the policy that security-svc would make of `last` while the Security is not Ready.
 * Returns NULL if the Security does not exist, or if `last` is no policy. */
const char *cluster_outdated_policy(const struct cluster *c, struct ref security, struct span last);

/* Reads the API's inputs as api-svc does. */
void cluster_read_api(const struct cluster *c, struct ref api, struct inputs *ret);

/* Reconciles the API. ret->contract is NULL if it would not be rolled out. */
void cluster_preview(struct cluster *c, struct ref api, struct preview *ret);

#endif
