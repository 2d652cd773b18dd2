/* A plan's "policy" is its rate limit, which ratelimit-svc compiles from the RateLimiting with the
 * plan's name. It is unrelated to an APIPolicy. The "contract" is the gateway's compiled
 * configuration, and the PortalAPI is the object through which the portal learns of the API. */
#include "api-svc/portal/plans.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_issuer.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/stage/consumer_plans.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/limit/policies.h"
#include "lib/api/limit/ratelimiting.h"
#include "lib/api/name.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define UNLIMITED "Unlimited"

enum {
	MAX_DESCRIPTION = 300, /* bytes */
};

static bool plan_has_policy(const struct inputs *in, const char *name)
{
	return str_eq(name, UNLIMITED) || policies_get(in->policies, POLICY_SUBSCRIPTION, name);
}

/* Decodes the RateLimiting of that name. Returns false if there is none. */
static bool object_read(
	const struct inputs *in, const char *name, struct rate_limiting *ret, struct findings *f)
{
	const struct json *object = world_get(in->world, KIND_RATE_LIMITING, in->ns, name);

	if (!object || meta_deleting(object))
		return false;
	findings_init(f, in->arena);
	rate_limiting_decode(in->arena, object, ret, f);
	return true;
}

void plans_need(const struct inputs *in, struct needs *n)
{
	vec_foreach (const struct api_plan *, plan, &in->api.portal.plans)
		if (name_is_subdomain(plan->name))
			need_input(n, KIND_RATE_LIMITING, in->ns, plan->name);
}

/* ---- plans whose rate limit is missing ---- */

/* Reports why a plan has no policy. A valid RateLimiting is not reported, because ratelimit-svc is
 * about to publish it. */
static void plan_report(struct inputs *in, const char *name, bool is_kept)
{
	const char *effect =
		is_kept ? "the gateway keeps its last limit" : "the portal does not offer it";
	struct rate_limiting limiting;
	struct findings f;

	if (!object_read(in, name, &limiting, &f))
		inputs_problem(in, PROBLEM_TOLERATED, REASON_POLICY_NOT_FOUND,
			"spec.portal.plans: plan \"%.253s\" has no policy, so %s; create a RateLimiting of type subscription with that name in namespace \"%s\", or remove the plan",
			name, effect, in->ns);
	else if (findings_fatal(&f) || limiting.list != POLICY_SUBSCRIPTION)
		inputs_problem(in, PROBLEM_TOLERATED, REASON_INVALID_POLICY,
			"spec.portal.plans: RateLimiting \"%s\" is not %s, so %s; correct that object, or remove the plan",
			name, findings_fatal(&f) ? "valid" : "of type subscription", effect);
}

static void plan_check_cost(struct inputs *in, const char *name)
{
	if (plan_budget_is_skipped(in, name))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_POLICY,
			"spec.portal.plans: plan \"%.253s\" limits cost, which this API does not measure; set spec.cost to {format: llm} or {header: NAME}, or remove the plan",
			name);
}

void plans_read(struct inputs *in)
{
	if (!in->scanned)
		return;
	vec_foreach (const struct api_plan *, plan, &in->api.portal.plans) {
		const bool is_kept = vec_has_str(&in->retired_plans, plan->name);

		plan_check_cost(in, plan->name);
		if (is_kept || !plan_has_policy(in, plan->name))
			plan_report(in, plan->name, is_kept);
	}
}

/* ---- gateways that refuse the portal's credentials ---- */

/* Returns whether the API has secured operations, and none of them accepts the portal's
 * credentials. */
static bool contract_excludes_portal(const struct contract *c, const char *portal_issuer)
{
	bool is_secured = false;

	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			for (size_t k = 0; k < api->paths[i].n_operations; k++) {
				const struct contract_operation *op = &api->paths[i].operations[k];

				if (operation_checks_credentials(op) &&
					operation_accepts_portal(c, op, portal_issuer))
					return false;
				is_secured = is_secured || op->secured;
			}
	return is_secured;
}

/* Returns whether an APIPolicy enforces Securities of which none accepts the portal's
 * credentials. */
static bool override_excludes_portal(const struct inputs *in, const char *portal_issuer)
{
	const struct vec names =
		policy_objects(in->arena, &in->api_policies, POLICY_OVERRIDES, "security");
	struct toolkit_security s;

	vec_foreach (const char *, name, &names) {
		/* An unusable Security proves nothing, and one of type apiKey accepts the portal's
		 * keys. */
		if (!securities_get_public(in, name, &s) ||
			str_eq(s.type, security_type_name(SECURITY_APIKEY)))
			return false;
		for (size_t i = 0; i < s.n_issuers; i++)
			if (str_eq(s.issuers[i].issuer, portal_issuer))
				return false;
	}
	return names.n > 0;
}

/* Returns whether the gateway refuses the portal's credentials. `contract` is NULL for an invalid
 * API. The APIPolicies then decide, because they are still enforced on its running gateway. */
static bool gateway_excludes_portal(const struct inputs *in, const struct contract *contract)
{
	const char *issuer = portal_issuer_get(in);

	if (!issuer)
		return false;
	return contract ? contract_excludes_portal(contract, issuer)
			: override_excludes_portal(in, issuer);
}

static const char *exclusion_remedy(const struct inputs *in)
{
	const struct api_policy *policy =
		policy_strongest(&in->api_policies, POLICY_OVERRIDES, "security");

	if (!policy)
		return "add default-security-jwt to spec.security";
	return arena_printf(in->arena,
		"ask an administrator to add a Security of type apiKey to overrides.security of APIPolicy \"%s\"",
		policy->name);
}

void plans_check_credentials(struct inputs *in, const struct contract *contract)
{
	if (in->api.portal.plans.n > 0 && gateway_excludes_portal(in, contract))
		finding_add(&in->findings, FINDING_UNUSED, "spec.portal.plans",
			"has no effect, because the gateway does not accept the portal's keys and tokens; %s, or remove the plans",
			exclusion_remedy(in));
}

/* ---- the PortalAPI ---- */

static const char *plan_description(const struct inputs *in, const char *name)
{
	struct rate_limiting limiting;
	struct findings f;
	size_t n;

	if (!object_read(in, name, &limiting, &f) || !limiting.description)
		return NULL;
	n = utf8_prefix(limiting.description, strlen(limiting.description), MAX_DESCRIPTION);
	return arena_dupn(in->arena, limiting.description, n);
}

/* Returns the plan with its current limit, or NULL if it has no policy. */
static struct json *plan_current(const struct inputs *in, const char *name)
{
	struct json *plan = json_format(in->arena, "{'name':%s}", name);

	if (!plan_has_policy(in, name))
		return NULL;
	json_set_str(in->arena, plan, "description", plan_description(in, name));
	json_set(in->arena, plan, "limit",
		policy_limit_json(
			in->arena, policies_get(in->policies, POLICY_SUBSCRIPTION, name)));
	return plan;
}

/* Returns a copy of the plan as the PortalAPI's spec already lists it, or NULL. */
static struct json *plan_listed(struct arena *a, const struct json *spec, const char *name)
{
	json_foreach (plan, json_get(spec, "plans"))
		if (str_eq(json_get_str(plan, "name"), name))
			return json_dup(a, plan);
	return NULL;
}

static void flag_set(struct arena *a, struct json *plan, const char *name, bool is_set)
{
	if (is_set)
		json_set_bool(a, plan, name, true);
	else
		json_remove(plan, name);
}

void plans_list(const struct inputs *in, const struct contract *contract, bool is_current,
	struct json *spec)
{
	struct arena *a = in->arena;
	struct json *plans = json_array(a);
	struct json *names = json_array(a);
	const bool is_excluded = gateway_excludes_portal(in, contract);

	vec_foreach (const struct api_plan *, wanted, &in->api.portal.plans) {
		struct json *plan = is_current ? plan_current(in, wanted->name)
					       : plan_listed(a, spec, wanted->name);

		if (!plan || is_excluded)
			plan = json_format(a, "{'name':%s,'unavailable':true}", wanted->name);
		json_set_str(a, plan, "title", str_empty(wanted->title) ? NULL : wanted->title);
		json_set_bool(a, plan, "approval", wanted->approval);
		flag_set(a, plan, "customers", wanted->customers);
		flag_set(a, plan, "onePerOwner", wanted->one_per_owner);
		json_add(plans, plan);
		json_add_str(a, names, wanted->name);
	}
	if (json_len(names) == 0)
		json_add_str(a, names, UNLIMITED);
	json_set(a, spec, "plans", json_len(plans) > 0 ? plans : NULL);
	json_set(a, spec, "policies", names);
}
