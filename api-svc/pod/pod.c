#include "api-svc/pod/pod.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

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

const struct json *pod_member(const struct json *pod, const char *list, const char *name)
{
	json_foreach (member, json_path(pod, "spec", list, NULL))
		if (str_eq(json_get_str(member, "name"), name))
			return member;
	return NULL;
}

const char *pod_stage_secret(const struct json *pod)
{
	return json_get_str(
		json_get(pod_member(pod, "volumes", POD_STAGE_VOLUME), "secret"), "secretName");
}
