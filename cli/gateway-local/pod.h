/* Sets up the volumes and variables of the gateway's container, as a kubelet would. */
#ifndef CLI_GATEWAY_LOCAL_POD_H
#define CLI_GATEWAY_LOCAL_POD_H

#include "lib/base/attr.h"

struct cluster;
struct err;
struct json;
struct pod;

/* Writes the files that the pod mounts in /etc/gateway to dir, and adds its variables to the object
 * env. */
bool pod_unpack(const struct cluster *c, const char *ns, const struct pod *pod, const char *dir,
	struct json *env, struct err *err) MUST_CHECK;

#endif
