/* An API and the objects that it names, as far as the user may read them. */
#ifndef CLI_APICTL_CLUSTER_VIEW_H
#define CLI_APICTL_CLUSTER_VIEW_H

#include "cli/apictl/cli/cli.h"
#include "cli/manifests/cluster.h"
#include "lib/base/err.h"

struct view {
	struct cli *cli;
	const struct json *api;
	bool is_served;			/* the pods serve these objects */
	const struct json *config_maps; /* by name: they replace those of the API's namespace */
	struct vec policies;
	struct json *notes;
	bool has_failed; /* a read, with err */
	struct err err;
};

bool view_open(struct cli *cli, const char *name, struct view *ret, struct err *err) MUST_CHECK;
struct cluster view_cluster(struct view *v);

#endif
