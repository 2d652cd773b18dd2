/* The pod template of a gateway in the making. Each aspect adds its share. */
#ifndef API_SVC_POD_POD_H
#define API_SVC_POD_POD_H

#include <stdbool.h>

struct arena;
struct json;

#define POD_STAGE_VOLUME "stage"
#define POD_CREDENTIALS_VOLUME "credentials"

struct pod {
	struct arena *arena;
	/* Objects. */
	struct json *labels;
	struct json *annotations;
	struct json *spec;
	struct json *gateway; /* its container */
	struct json *stage;   /* the volume of its stage's Secret; NULL: none */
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

/* Of all that the pod has so far. */
const char *pod_sha256(const struct pod *pod);

/* {"metadata":…,"spec":…}; takes the members of pod. */
struct json *pod_template(struct pod *pod);

/* ---- a live pod or pod template ---- */

/* The element of spec.<list> with that name; NULL: none. */
const struct json *pod_member(const struct json *pod, const char *list, const char *name);

/* The name of the Secret with its stage; NULL: it mounts none. */
const char *pod_stage_secret(const struct json *pod);

#endif
