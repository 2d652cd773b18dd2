/* Credential plugins of a kubeconfig (`user.exec`), as EKS, GKE and AKS use them.
 *
 * A plugin runs once for a client, which suits a command line. Its credentials are not renewed. */
#ifndef LIB_KUBE_PLUGIN_H
#define LIB_KUBE_PLUGIN_H

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;
struct kube_config;

/* Runs the plugin, and stores its token or client certificate in `config`, which must already
 * contain the cluster's settings. The plugin gets the terminal and has no timeout, because it may
 * ask the user to sign in. */
bool plugin_run(struct arena *a, const char *command, const struct json *exec,
	const struct json *cluster, struct kube_config *config, struct err *err) MUST_CHECK;

#endif
