#include "api-svc/rollout/runtime_update.h"

#include "api-svc/image/pinned.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/host_routing.h"
#include "api-svc/pod/pod.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/validate/configuration.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* Returns the live Deployment if it serves and has another runtime, or else NULL. An orphan is left
 * alone, because anybody may have written it. */
static const struct json *outdated_deployment(const struct inputs *in)
{
	const struct json *live = inputs_own_child(in, KIND_DEPLOYMENT);

	if (!live || in->gateways.routed || meta_deleting(live) ||
		!str_eq(json_get_str(meta_controller(live), "uid"), meta_uid(in->world->root)) ||
		str_eq(runtime_of_deployment(in), in->conf.runtime_image))
		return NULL;
	return live;
}

/* Shared pods that are part of a rollout become ready only if they can load all members. A new id
 * marks them as such. */
static void rollout_id_renew(struct pod *pod)
{
	const char *id = pod_sha256(pod);
	struct json *env = json_array(pod->arena);

	json_foreach (variable, pod->env)
		if (!str_eq(json_get_str(variable, "name"), POD_VARIABLE_ROLLOUT))
			json_add(env, json_dup(pod->arena, variable));
	pod->env = env;
	pod_add_variable(pod, POD_VARIABLE_ROLLOUT, arena_dupn(pod->arena, id, POD_ROLLOUT_DIGITS));
}

void runtime_update_apply(struct plan *p, const struct inputs *in)
{
	const struct json *live = outdated_deployment(in);
	struct arena *a = in->arena;
	struct pod pod;

	if (inputs_are_valid(in) || !in->conf.deploy || !live ||
		!pod_of_template(a, json_path(live, "spec", "template", NULL),
			names_gateway_container(a, in->name), &pod))
		return;
	/* Without these variables, the new runtime would trust the caller's Host, address and
	 * scheme. */
	host_routing_fill(in, &pod);
	configuration_fill_peer_check(in, &pod);
	configuration_fill_https_requirement(in, &pod);
	if (in->is_shared_gateway) {
		runtime_fill(in, &pod);
		rollout_id_renew(&pod);
	} else {
		pinned_fill(in, &pod);
	}
	struct json *deployment = json_format(a,
		"{'apiVersion':'apps/v1','kind':'Deployment',"
		"'metadata':{'name':%s,'labels':%j,'annotations':{%s:%s}},'spec':%j}",
		in->name, json_path(live, "metadata", "labels", NULL), ANNOTATION_BACKENDS,
		meta_annotation(live, ANNOTATION_BACKENDS), json_get(live, "spec"));

	json_set(a, json_sub(a, deployment, "spec"), "template", pod_template(&pod));
	json_remove(json_sub(a, deployment, "spec"), "paused"); /* it belongs to whoever set it */
	rollout_apply_deployment(p, in, deployment);
}
