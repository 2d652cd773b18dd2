/* Whether an API's status is about the cluster as it is now.
 *
 * Only an edit of the API itself changes its generation. Every other input is compared with the
 * version in status.dependencies. A Security or RateLimiting reaches the API through an object that
 * another service writes, so its own status is checked in the same way. A Deployment is compared
 * with the version and state in status.children.
 */
#ifndef CLI_APICTL_CLUSTER_FRESHNESS_H
#define CLI_APICTL_CLUSTER_FRESHNESS_H

#include <stdbool.h>

#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct cli;
struct err;
struct json;

struct freshness {
	struct ref
		unseen; /* an object whose last edit is not in the status; kind KIND_NONE: none */
	struct vec inputs; /* const struct json *: Securities, RateLimitings and TargetEndpoints */
	bool denied[KIND_COUNT];      /* kinds of the API's namespace that the user may not read */
	const char *too_few_replicas; /* a message about a Deployment; NULL: none */
};

/* An object that the user may not read is skipped, except a ConfigMap of the API's namespace.
 * Results live in cli->arena. */
bool freshness_check(
	struct cli *cli, const struct json *api, struct freshness *ret, struct err *err) MUST_CHECK;

#endif
