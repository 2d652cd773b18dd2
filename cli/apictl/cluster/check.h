/* `apictl check -A` lists what the operator of this version would say about a cluster. */
#ifndef CLI_APICTL_CLUSTER_CHECK_H
#define CLI_APICTL_CLUSTER_CHECK_H

#include "cli/apictl/cli/cli.h"

struct toolkit_diagnostics;

/* Adds the diagnostics of all objects to *ret, and counts the APIs. It writes nothing to the
 * cluster. It fails if any read does, because an unread object would look like a missing one. */
bool check_cluster(struct cli *cli, struct toolkit_diagnostics *ret, size_t *ret_n_apis,
	struct err *err) MUST_CHECK;

#endif
