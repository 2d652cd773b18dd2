/* Reads a struct kube_config from a kubeconfig or from the pod's service account. */
#ifndef LIB_KUBE_KUBECONFIG_H
#define LIB_KUBE_KUBECONFIG_H

#include "lib/kube/config.h"

/* Without a path, looks where kube.h says. ERR_INVALID and ERR_NOT_FOUND name the file. Texts live
 * in the arena. */
bool config_load(struct arena *a, const char *path, const char *context, struct kube_config *ret,
	struct err *err) MUST_CHECK;

/* context NULL: current-context. `path` may list several files between colons, which are merged as
 * kubectl does it. Runs the credential plugin of the user. */
bool config_from_file(struct arena *a, const char *path, const char *context,
	struct kube_config *ret, struct err *err) MUST_CHECK;

/* dir has token, ca.crt and namespace; host and port are those of the environment of every pod. */
bool config_from_pod(struct arena *a, const char *dir, const char *host, const char *port,
	struct kube_config *ret, struct err *err) MUST_CHECK;

#endif
