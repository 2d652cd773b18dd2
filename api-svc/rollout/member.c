#include "api-svc/rollout/member.h"

#include "api-svc/expose/expose.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/member_hosts.h"
#include "api-svc/rollout/move.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/stage/reports.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/workload.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static struct check waiting_check(const struct inputs *in)
{
	return check_progressing(in->arena, COND_PROGRAMMED, REASON_SHARED_GATEWAY_NOT_READY,
		"waiting for the pods of SharedGateway \"%s\"", in->api.shared_gateway);
}

/* Fails condition `type` for an entry of the state's `unfit`. */
static struct check unfit_check(
	const struct inputs *in, const char *type, const char *gateway, const struct json *unfit)
{
	return check_failed(in->arena, type, REASON_SHARED_GATEWAY_FULL, PATIENCE_NONE,
		"Security \"%s\" does not fit into SharedGateway \"%s\", so %s; shorten the consumers or deny lists of that gateway's members, or change spec.sharedGateway",
		json_key(unfit), gateway,
		str_eq(json_str(unfit), UNFIT_ALL)
			? "it refuses all callers"
			: "callers that were added or enlarged may be refused, while removals and its deny list apply");
}

/* Fails Programmed if the wanted gateway lacks that much of a Security. Former Securities do not
 * count, because they are only dropped once Programmed is true. */
static struct check securities_fit_check(const struct inputs *in, const char *lacking)
{
	const char *gateway = in->api.shared_gateway;
	const struct json *all = json_get(gateways_state(in, gateway).unfit, in->name);

	for (size_t i = 0; i < in->n_securities; i++) {
		const struct json *unfit = json_get(all, in->securities[i].name);

		if (str_eq(json_str(unfit), lacking))
			return unfit_check(in, COND_PROGRAMMED, gateway, unfit);
	}
	return CHECK_NONE;
}

/* Delays a move until a ready pod of the new gateway has reported in this reconcile. An accepted
 * revision proves too little: its trial may have ended by timeout, or its gateway may be gone. */
static struct check arrival_check(const struct inputs *in, const char *secret)
{
	const struct vec reports = reports_read(in->world);
	struct check c = waiting_check(in);

	vec_foreach (const struct report *, r, &reports) {
		if (!r->is_ready || !str_eq(r->secret, secret))
			continue;
		if (r->body)
			return check_worse(securities_fit_check(in, UNFIT_ALL),
				securities_fit_check(in, UNFIT_ADDITIONS));
		if (r->error)
			c = check_failed(in->arena, COND_PROGRAMMED,
				REASON_SHARED_GATEWAY_NOT_READY, PATIENCE_LATE,
				"the API does not move until a pod of SharedGateway \"%s\" confirms that it serves it; allow namespace \"%s\" to reach port %d of those pods, in NetworkPolicies and without the mTLS of a service mesh",
				in->api.shared_gateway, in->world->system_ns, GATEWAY_METRICS_PORT);
	}
	return check_again(c, PLAN_POLL_S);
}

struct check member_apply(struct plan *p, const struct inputs *in, const struct stage *release)
{
	const char *gateway = in->api.shared_gateway;
	const char *secret = names_member(p->arena, in->name, gateway);
	struct check staged = backends_wait_check(in);

	if (staged.type)
		return staged;
	/* This plan writes the record, and the next one the offer. */
	if (!vec_has_str(&in->gateways.shared, gateway)) {
		plan_requeue(p, 1);
		return waiting_check(in);
	}
	staged = member_hosts_wait_check(in);
	if (staged.type)
		return staged;
	staged = policy_update_overtake(p, in, secret, release);
	if (!staged.type)
		staged = stage_secret_apply(p, in, secret, release);
	if (!staged.type && !str_eq(in->gateways.routed, gateway))
		staged = arrival_check(in, secret);
	const bool is_served = !staged.type && gateways_state(in, gateway).is_available;

	if (move_apply_service(p, in, is_served))
		expose_apply(p, in, is_served);
	return staged;
}

struct check member_programmed_check(const struct plan *p, const struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	const struct gateway_state state = gateways_state(in, gateway);
	const struct object *object = world_find(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);
	struct arena *a = p->arena;

	if (!gateways_secret(in, gateway) &&
		!plan_apply_find(p, KIND_SECRET, names_member(a, in->name, gateway)))
		return check_worse(inputs_are_valid(in) ? member_hosts_wait_check(in) : CHECK_NONE,
			check_progressing(a, COND_PROGRAMMED, REASON_NOT_STARTED,
				"the API has not joined SharedGateway \"%s\" yet", gateway));
	if (object && !object->json)
		return check_failed(a, COND_PROGRAMMED, REASON_SHARED_GATEWAY_NOT_READY,
			PATIENCE_LATE, "SharedGateway \"%s\" does not exist", gateway);
	if (state.has_failed)
		return check_failed(a, COND_PROGRAMMED, REASON_SHARED_GATEWAY_NOT_READY,
			PATIENCE_LATE,
			"SharedGateway \"%s\" has no ready pod; see kubectl describe sharedgateway -n %s %s",
			gateway, in->ns, gateway);
	if (!state.is_available)
		return waiting_check(in);
	const char *pod = json_get_str(state.unserved, in->name);

	if (pod)
		return check_failed(a, COND_PROGRAMMED, REASON_REVISION_REFUSED, PATIENCE_LATE,
			"pod %s of SharedGateway \"%s\" cannot load the API; see kubectl logs -n %s %s",
			pod, gateway, in->ns, pod);
	return check_worse(check_ok(a, COND_PROGRAMMED, REASON_APPLIED,
				   "SharedGateway \"%s\" serves the API", gateway),
		securities_fit_check(in, UNFIT_ALL));
}

/* Returns the API's offer to a gateway as it will be after the plan, or NULL. */
static const struct json *offer_get(
	const struct plan *p, const struct inputs *in, const char *gateway)
{
	const struct plan_apply *planned =
		plan_apply_find(p, KIND_SECRET, names_member(p->arena, in->name, gateway));

	return planned ? planned->body : gateways_secret(in, gateway);
}

const char *member_address(const struct plan *p, const struct inputs *in, const char *gateway)
{
	if (!json_path(offer_get(p, in, gateway), "data", STAGE_ACCEPTED, NULL))
		return NULL;
	return gateways_state(in, gateway).address;
}

const char *member_url_host(const struct plan *p, const struct inputs *in, const char *gateway)
{
	const char *own = member_hosts_choose_for_urls(in, gateway, offer_get(p, in, gateway));

	return own ? own : gateways_state(in, gateway).certificate_host;
}

void member_report_unfit(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	vec_foreach (const char *, gateway, &in->gateways.shared)
		json_foreach (unfit, json_get(gateways_state(in, gateway).unfit, in->name)) {
			const char *type = str_eq(json_str(unfit), UNFIT_ALL)
						   ? COND_ACCESS_ENFORCED
						   : COND_CONFIGURATION_VALID;

			plan_check(p, unfit_check(in, type, gateway, unfit));
		}
}

struct check member_counters_check(const struct inputs *in)
{
	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (gateways_state(in, gateway).weakens_limits)
			return check_failed(in->arena, COND_POLICY_APPLIED,
				REASON_SHARED_GATEWAY_NOT_READY, PATIENCE_NONE,
				"the pods of SharedGateway \"%s\" have too few counters for the rate limits of an APIPolicy until they are replaced; see kubectl describe sharedgateway -n %s %s",
				gateway, in->ns, gateway);
	return CHECK_NONE;
}
