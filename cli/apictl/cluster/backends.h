/* Whether the Services of an API's backends have pods. The operator does not watch their endpoints,
 * because each change of a pod would cause a reconcile. */
#ifndef CLI_APICTL_CLUSTER_BACKENDS_H
#define CLI_APICTL_CLUSTER_BACKENDS_H

#include "lib/base/vec.h"

struct cli;
struct json;

/* Returns a message for each Service without a ready pod. Skips those that the user cannot read. */
struct vec backends_without_pods(struct cli *cli, const struct json *api);

#endif
