/* Checks whether an API's status reflects the current state of the cluster.
 *
 * Only an edit of the API itself changes its generation. Every other input is compared with the
 * version in status.dependencies. A Security or RateLimiting reaches the API through an object that
 * another service writes, so its own status is checked in the same way. A Deployment is compared
 * with the version and state in status.children.
 */
#ifndef CLI_APICTL_CLUSTER_FRESHNESS_H
#define CLI_APICTL_CLUSTER_FRESHNESS_H

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct cli;
struct err;
struct json;

struct freshness {
	/* An object whose last edit the status does not reflect. Its kind is KIND_NONE if there is
	 * none. */
	struct ref unseen;
	struct vec inputs; /* const struct json *: Securities, RateLimitings and TargetEndpoints */
	bool denied[KIND_COUNT];      /* kinds of the API's namespace that the user may not read */
	const char *too_few_replicas; /* describes a Deployment that lacks pods, or is NULL */
};

/* Compares the API's status with its live inputs and children. Objects that the user may not read
 * are skipped, except ConfigMaps in the API's namespace. Results live in cli->arena. */
bool freshness_check(
	struct cli *cli, const struct json *api, struct freshness *ret, struct err *err) MUST_CHECK;

#endif
