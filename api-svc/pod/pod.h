/* A builder for the gateway's pod template, to which each aspect of the reconcile adds its part. */
#ifndef API_SVC_POD_POD_H
#define API_SVC_POD_POD_H

struct arena;
struct json;
struct vec;

#define POD_STAGE_VOLUME "stage"
#define POD_MEMBERS_VOLUME "members"
#define POD_CREDENTIALS_VOLUME "credentials"
#define POD_HOSTS_VOLUME "host-certificates"

/* Identifies the template of a SharedGateway's pods. */
#define POD_VARIABLE_ROLLOUT "GATEWAY_ROLLOUT"

enum {
	POD_ROLLOUT_DIGITS = 16,
};

struct pod {
	struct arena *arena;
	/* These members are JSON objects. */
	struct json *labels;
	struct json *annotations;
	struct json *spec;
	struct json *gateway; /* its container */
	struct json *stage;   /* the volume with the API's settings (the "stage"), or NULL */
	/* These members are JSON arrays. */
	struct json *sidecars;
	struct json *volumes;
	struct json *mounts;
	struct json *env;
	struct json *ports;
};

bool pod_has_variable(const struct pod *pod, const char *name);

/* Adds a variable unless the value is NULL or the name is already set. So the API's own variables
 * take precedence over the operator's. */
void pod_add_variable(struct pod *pod, const char *name, const char *value);

/* Adds the volume, and mounts it read-only in the gateway. sub_path may be NULL. */
void pod_mount(struct pod *pod, struct json *volume, const char *path, const char *sub_path);

/* Mounts a Secret at /etc/gateway/<name>. */
void pod_mount_secret(struct pod *pod, const char *name, const char *secret, bool optional);

/* Mounts a projected volume with these sources. */
void pod_mount_projection(
	struct pod *pod, const char *name, const struct json *sources, const char *folder);

/* Returns an emptyDir volume, and tells the cluster autoscaler that it does not prevent an
 * eviction. */
struct json *pod_scratch_volume(struct pod *pod, const char *name);

/* Adds the names (const char *) that imagePullSecrets does not have yet. */
void pod_add_pull_secrets(struct pod *pod, const struct vec *names);

/* Returns a hash of everything that has been added so far. */
const char *pod_sha256(const struct pod *pod);

/* Returns the finished template, and moves the builder's members into it. */
struct json *pod_template(struct pod *pod);

/* ---- a live pod or pod template ---- */

/* Fills a builder with a copy of a template. Returns false if that has no container `gateway`. */
bool pod_of_template(
	struct arena *a, const struct json *template, const char *gateway, struct pod *ret);

/* Returns the element of spec.<list> with that name, or NULL. */
const struct json *pod_member(const struct json *pod, const char *list, const char *name);

/* Returns the value of a container's variable, or NULL. */
const char *pod_variable(const struct json *pod, const char *container, const char *name);

/* Returns the name of the Secret with the pod's stage, or NULL if it mounts none. */
const char *pod_stage_secret(const struct json *pod);

#endif
