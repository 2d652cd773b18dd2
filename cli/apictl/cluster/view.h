/* A read-only view of a live API and the objects that it refers to, limited by the user's
 * permissions. */
#ifndef CLI_APICTL_CLUSTER_VIEW_H
#define CLI_APICTL_CLUSTER_VIEW_H

#include "cli/apictl/cli/cli.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/explain.h"
#include "lib/base/err.h"

struct view {
	struct cli *cli;
	const struct json *api;
	bool is_served; /* the gateway's pods already serve this configuration */
	/* ConfigMaps, keyed by name, to use instead of those in the API's namespace. */
	const struct json *config_maps;
	struct vec policies;
	struct json *notes;
	bool has_failed; /* a read has failed, and err has the cause */
	struct err err;
};

bool view_open(struct cli *cli, const char *name, struct view *ret, struct err *err) MUST_CHECK;
struct cluster view_cluster(struct view *v);

/* Returns the operator's namespace: the one in which api-svc has read ConfigMap controller-config
 * for this API, or else the default. */
const char *view_system_namespace(const struct json *api);

/* Returns the result of explain_cluster with the member "served", or NULL on an error. */
struct json *view_explain(
	struct view *v, const struct explain_call *call, struct err *err) MUST_CHECK;

#endif
