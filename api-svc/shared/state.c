#include "api-svc/shared/state.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/shared/hosts.h"
#include "api-svc/shared/pod_reports.h"
#include "api-svc/shared/used_securities.h"
#include "api-svc/stage/reports.h"
#include "api-svc/workload/acme.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

void state_need(const struct inputs *in, struct needs *n)
{
	need_child(n, KIND_SECRET, in->ns, names_gateway_state(in->arena, in->name));
	need_child(n, KIND_SERVICE, in->ns, in->name);
	need_child(n, KIND_DEPLOYMENT, in->ns, in->name);
}

static bool pods_weaken_limits(const struct inputs *in)
{
	const struct vec reports = reports_read(in->world);

	vec_foreach (const struct report *, r, &reports)
		if (pod_weakens_limits(in, r->pod))
			return true;
	return false;
}

static const struct json *accepted_object(const struct inputs *in)
{
	const struct json *root = in->world->root;

	if (!inputs_are_valid(in))
		return gateways_state(in, in->name).accepted;
	return json_format(in->arena, "{'metadata':{'generation':%l},'spec':%j}",
		meta_generation(root), json_get(root, "spec"));
}

void state_apply(struct plan *p, const struct inputs *in, const struct vec *members,
	const struct json *unfit)
{
	const struct json *service = inputs_own_child(in, KIND_SERVICE);
	const char *address = service ? child_state(p->arena, KIND_SERVICE, service) : NULL;
	const bool is_available = gateways_are_available(in);
	const bool is_starting = inputs_are_valid(in) &&
				 plan_check_get(p, COND_PROGRAMMED)->state == CHECK_PROGRESSING &&
				 !status_condition(in->world->root, COND_STALLED);
	const struct gateway_state state = {
		.generation = meta_generation(in->world->root),
		.is_available = is_available,
		.has_failed = !is_available && !is_starting,
		.weakens_limits = pods_weaken_limits(in),
		.address = address,
		.certificate_host =
			hosts_choose_for_urls(in, acme_or_certificate_host(in, address)),
		.hosts = hosts_of_all_pods(p, in),
		.unfit = unfit,
		.unserved = pod_reports_list_unserved(p, in),
		.default_closed_by = used_securities_default_closer(in, members),
		.accepted = accepted_object(in),
	};
	const char *text = gateways_state_text(in, &state);

	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'type':'Opaque','data':{%s:%s}}",
			names_gateway_state(p->arena, in->name), GATEWAY_STATE_KEY,
			base64_encode(p->arena, text, strlen(text))),
		PLAN_URGENT);
}
