/* Reads a struct kube_config from a kubeconfig or from the pod's service account. */
#ifndef LIB_KUBE_KUBECONFIG_H
#define LIB_KUBE_KUBECONFIG_H

#include "lib/kube/config.h"

/* Loads the configuration into the arena. Without a path, it searches the locations that kube.h
 * lists. Fails with ERR_INVALID or ERR_NOT_FOUND, and a message that names the file. */
bool config_load(struct arena *a, const char *path, const char *context, struct kube_config *ret,
	struct err *err) MUST_CHECK;

/* Loads a kubeconfig, and runs the user's credential plugin if there is one. `path` may list
 * several files, separated by colons, which are merged as kubectl merges them. If `context` is
 * NULL, current-context is used. */
bool config_from_file(struct arena *a, const char *path, const char *context,
	struct kube_config *ret, struct err *err) MUST_CHECK;

/* Loads the in-cluster configuration. `dir` contains the files token, ca.crt and namespace. `host`
 * and `port` are the API server's, from the pod's environment. */
bool config_from_pod(struct arena *a, const char *dir, const char *host, const char *port,
	struct kube_config *ret, struct err *err) MUST_CHECK;

#endif
