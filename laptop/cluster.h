/* A cluster in memory: the objects of a folder, and what the services' pure functions make of them.
 */
#ifndef LAPTOP_CLUSTER_H
#define LAPTOP_CLUSTER_H

#include "lib/api/object.h"
#include "lib/base/vec.h"

struct arena;
struct json;
struct preview;

#define CLUSTER_SYSTEM_NAMESPACE "wso2-system"

struct cluster {
	struct arena *arena;
	struct vec objects; /* struct object *; of two with one name, the later counts */
};

/* As kubectl apply: ns is for an object that names none. Kinds that no service reads are left out.
 */
void cluster_apply(struct cluster *c, const struct json *manifest, const char *ns);

/* NULL: there is no such object. */
const struct json *cluster_get(const struct cluster *c, struct ref ref);

/* Reconciles all Securities and RateLimitings, then the API. Prints the conditions that report a
 * problem. ret->contract is NULL if the API would not be rolled out. */
void cluster_preview(struct cluster *c, struct ref api, struct preview *ret);

#endif
