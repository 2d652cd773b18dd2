#include "api-svc/pod/pod.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

#define ANNOTATION_EVICTABLE "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"

bool pod_has_variable(const struct pod *pod, const char *name)
{
	json_foreach (variable, pod->env)
		if (str_eq(json_get_str(variable, "name"), name))
			return true;
	return false;
}

void pod_add_variable(struct pod *pod, const char *name, const char *value)
{
	if (value && !pod_has_variable(pod, name))
		json_add(pod->env, json_format(pod->arena, "{'name':%s,'value':%s}", name, value));
}

void pod_mount(struct pod *pod, struct json *volume, const char *path, const char *sub_path)
{
	json_add(pod->mounts,
		json_format(pod->arena, "{'name':%s,'mountPath':%s,'subPath':%s,'readOnly':true}",
			json_get_str(volume, "name"), path, sub_path));
	json_add(pod->volumes, volume);
}

void pod_mount_secret(struct pod *pod, const char *name, const char *secret, bool optional)
{
	struct arena *a = pod->arena;

	pod_mount(pod,
		json_format(a,
			"{'name':%s,'secret':{'secretName':%s,'defaultMode':%d,'optional':%j}}",
			name, secret, 0440, optional ? json_boolean(a, true) : NULL),
		arena_printf(a, "/etc/gateway/%s", name), NULL);
}

void pod_mount_projection(
	struct pod *pod, const char *name, const struct json *sources, const char *folder)
{
	pod_mount(pod,
		json_format(pod->arena, "{'name':%s,'projected':{'defaultMode':%d,'sources':%j}}",
			name, 0440, sources),
		folder, NULL);
}

struct json *pod_scratch_volume(struct pod *pod, const char *name)
{
	const char *others = json_get_str(pod->annotations, ANNOTATION_EVICTABLE);

	json_set_str(pod->arena, pod->annotations, ANNOTATION_EVICTABLE,
		others ? arena_printf(pod->arena, "%s,%s", others, name) : name);
	return json_format(pod->arena, "{'name':%s,'emptyDir':{}}", name);
}

void pod_add_pull_secrets(struct pod *pod, const struct vec *names)
{
	struct arena *a = pod->arena;
	struct json *secrets = json_array(a);
	struct vec all = { 0 };

	json_foreach (secret, json_get(pod->spec, "imagePullSecrets"))
		vec_add(a, &all, arena_dup(a, json_get_str(secret, "name")));
	vec_foreach (char *, name, names)
		if (!vec_has_str(&all, name))
			vec_add(a, &all, name);
	vec_foreach (const char *, name, &all)
		json_add(secrets, json_format(a, "{'name':%s}", name));
	json_set(a, pod->spec, "imagePullSecrets", all.n > 0 ? secrets : NULL);
}

const char *pod_sha256(const struct pod *pod)
{
	return json_sha256(pod->arena,
		json_prune(json_format(pod->arena, "[%j,%j,%j,%j,%j,%j,%j,%j,%j]", pod->labels,
			pod->annotations, pod->spec, pod->gateway, pod->sidecars, pod->volumes,
			pod->mounts, pod->env, pod->ports)));
}

struct json *pod_template(struct pod *pod)
{
	struct arena *a = pod->arena;

	json_set(a, pod->gateway, "ports", pod->ports);
	json_set(a, pod->gateway, "volumeMounts", pod->mounts);
	json_set(a, pod->gateway, "env", json_len(pod->env) > 0 ? pod->env : NULL);
	json_add(pod->sidecars, pod->gateway);
	json_set(a, pod->spec, "containers", pod->sidecars);
	json_set(a, pod->spec, "volumes", pod->volumes);
	return json_format(a, "{'metadata':{'labels':%j,'annotations':%j},'spec':%j}", pod->labels,
		pod->annotations, pod->spec);
}

static struct json *list_copy(struct arena *a, const struct json *parent, const char *key)
{
	return json_get(parent, key) ? json_dup(a, json_get(parent, key)) : json_array(a);
}

bool pod_of_template(
	struct arena *a, const struct json *template, const char *gateway, struct pod *ret)
{
	const struct json *container = pod_member(template, "containers", gateway);
	const struct json *spec = json_get(template, "spec");
	struct json *copy = json_dup(a, template);

	if (!container)
		return false;
	*ret = (struct pod){ .arena = a,
		.labels = json_sub(a, json_sub(a, copy, "metadata"), "labels"),
		.annotations = json_sub(a, json_sub(a, copy, "metadata"), "annotations"),
		.spec = json_sub(a, copy, "spec"),
		.gateway = json_dup(a, container),
		.sidecars = json_array(a),
		.volumes = list_copy(a, spec, "volumes"),
		.mounts = list_copy(a, container, "volumeMounts"),
		.env = list_copy(a, container, "env"),
		.ports = list_copy(a, container, "ports") };
	json_foreach (other, json_get(spec, "containers"))
		if (other != container)
			json_add(ret->sidecars, json_dup(a, other));
	return true;
}

const struct json *pod_member(const struct json *pod, const char *list, const char *name)
{
	json_foreach (member, json_path(pod, "spec", list, NULL))
		if (str_eq(json_get_str(member, "name"), name))
			return member;
	return NULL;
}

const char *pod_variable(const struct json *pod, const char *container, const char *name)
{
	json_foreach (e, json_get(pod_member(pod, "containers", container), "env"))
		if (str_eq(json_get_str(e, "name"), name))
			return json_get_str(e, "value");
	return NULL;
}

const char *pod_stage_secret(const struct json *pod)
{
	return json_get_str(
		json_get(pod_member(pod, "volumes", POD_STAGE_VOLUME), "secret"), "secretName");
}
