/* A cluster in memory: the objects of a folder, and what the services' pure functions make of them.
 */
#ifndef CLI_MANIFESTS_CLUSTER_H
#define CLI_MANIFESTS_CLUSTER_H

#include "lib/api/object.h"
#include "lib/base/vec.h"

struct arena;
struct inputs;
struct json;
struct preview;

#define CLUSTER_SYSTEM_NAMESPACE "wso2-system"

struct cluster {
	struct arena *arena;
	struct vec objects; /* struct object *; of two with one name, the later counts */
	const char *system_ns;
	const struct json *env; /* of each world */
	struct vec problems;	/* const char *: the conditions that have reported one */
	/* For a view of a real cluster: reads an object instead. */
	const struct json *(*fetch)(void *arg, struct ref ref);
	void *arg;
};

/* What the APIs of one namespace see of a list of struct manifest, with all Securities and
 * RateLimitings reconciled. ns NULL: those that name none; every APIPolicy applies to them. */
struct cluster cluster_of_manifests(
	struct arena *a, const struct vec *manifests, const char *ns, const char *key_seed);

/* Where such a cluster has the object of a manifest. */
struct ref cluster_ref(const struct json *manifest);

/* NULL: there is no such object. */
const struct json *cluster_get(const struct cluster *c, struct ref ref);

/* What api-svc reads for the API. */
void cluster_read_api(const struct cluster *c, struct ref api, struct inputs *ret);

/* Reconciles the API. ret->contract is NULL if it would not be rolled out. */
void cluster_preview(struct cluster *c, struct ref api, struct preview *ret);

#endif
