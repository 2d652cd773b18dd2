/* The pod template of a gateway in the making. Each aspect adds its share. */
#ifndef API_SVC_POD_POD_H
#define API_SVC_POD_POD_H

#include <stdbool.h>

struct arena;
struct json;

struct pod {
	struct arena *arena;
	/* Objects. */
	struct json *labels;
	struct json *annotations;
	struct json *spec;
	struct json *gateway; /* its container */
	/* Lists. */
	struct json *sidecars;
	struct json *volumes;
	struct json *mounts;
	struct json *env;
	struct json *ports;
};

bool pod_has_variable(const struct pod *pod, const char *name);

/* The first value of a name counts, so the API's own go before the operator's. NULL adds nothing.
 */
void pod_add_variable(struct pod *pod, const char *name, const char *value);

/* Adds the volume, and mounts it read-only in the gateway. sub_path may be NULL. */
void pod_mount(struct pod *pod, struct json *volume, const char *path, const char *sub_path);

/* Mounts a Secret at /etc/gateway/<name>. */
void pod_mount_secret(struct pod *pod, const char *name, const char *secret, bool optional);

/* {"metadata":…,"spec":…}; takes the members of pod. */
struct json *pod_template(struct pod *pod);

#endif
