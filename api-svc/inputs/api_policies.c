#include "api-svc/inputs/api_policies.h"

#include "api-svc/inputs/inputs.h"
#include "compiler/bundle.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_TEXT = 1000,
	HASH_DIGITS = 16,
};

void api_policies_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_API_POLICY, in->world->system_ns, ALL_NAMES);
}

bool api_policies_are_read(const struct inputs *in)
{
	return world_find(in->world, KIND_API_POLICY, in->world->system_ns, ALL_NAMES) != NULL;
}

const char *api_policies_correct_variable(
	const struct inputs *in, const char *name, const char *value)
{
	unsigned int given, by_default;
	struct err ignored;

	if (!in->conf.tenant_isolation || !str_eq(name, "GATEWAY_LIMIT_COUNTERS") ||
		policy_objects(in->arena, &in->api_policies, POLICY_OVERRIDES, "rateLimits").n == 0)
		return NULL;
	if (!setting_read_number(name, value, &given, &ignored) ||
		!setting_read_number(name, NULL, &by_default, &ignored))
		return NULL;
	/* With too few counters, clients would evict each other's counts and so escape the policy's
	 * rate limits. */
	return given < by_default ? arena_printf(in->arena, "%u", by_default) : NULL;
}

static void variables_correct(struct inputs *in)
{
	vec_foreach (struct api_env *, e, &in->api.env) {
		const char *value = api_policies_correct_variable(in, e->name, e->value);

		if (!value)
			continue;
		finding_add(&in->findings, FINDING_ADJUSTED, "spec.environmentVariables",
			"%s is %s, which would weaken the rate limits of an APIPolicy, so %s is used; remove the variable",
			e->name, e->value, value);
		e->value = value;
	}
}

/* Requires that the API or an APIPolicy names a Security. A document that is fetched from the
 * backend must not choose the Security, because any release of the backend can change that
 * document. */
static void security_require(struct inputs *in)
{
	const struct vec *list = &in->api_policies;

	if (!api_policies_are_valid(in))
		return; /* the invalid policy is already reported, and may name a Security */
	if (policy_strongest(list, POLICY_DEFAULTS, "security"))
		in->api.settings = policy_pin_security(in->arena, in->api.settings, list);
	else if (!policy_strongest(list, POLICY_OVERRIDES, "security"))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.security",
			"is required with definition.fromService, so that no release changes it; set it, or name a Security in an APIPolicy");
}

void api_policies_read(struct inputs *in)
{
	const struct json *all =
		world_get(in->world, KIND_API_POLICY, in->world->system_ns, ALL_NAMES);

	json_foreach (object, json_get(all, "items"))
		policy_select(in->arena, object, in->ns, &in->api_policies);
	vec_foreach (const struct selected_policy *, p, &in->api_policies)
		if (p->error && !p->spec.is_report)
			inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_API_POLICY,
				"APIPolicy \"%s\" is not valid, and only an administrator can correct it: %s",
				p->spec.name, p->error);
	variables_correct(in);
	in->api.settings = policy_add_to_fields(in->arena, in->api.settings, &in->api_policies);
	if (in->api.from_service && !json_get(in->api.settings, "security"))
		security_require(in);
}

const char *api_policies_names(const struct inputs *in)
{
	struct str names;

	str_init(&names, in->arena, MAX_TEXT);
	vec_foreach (const struct selected_policy *, p, &in->api_policies)
		if (!p->spec.is_report)
			str_addf(&names, "%s \"%s\"", names.len > 0 ? " and" : "APIPolicy",
				p->spec.name);
	return names.len > 0 ? names.ptr : NULL;
}

const char *api_policies_hash(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *all = json_array(a);

	vec_foreach (const struct selected_policy *, p, &in->api_policies)
		if (!p->spec.is_report)
			json_add(
				all, json_format(a, "[%j,%j,%j,%s]", p->spec.defaults,
					     p->spec.overrides, p->spec.open_operations, p->error));
	return json_first(all) ? arena_dupn(a, json_sha256(a, all), HASH_DIGITS) : NULL;
}

bool api_policies_govern(const struct inputs *in)
{
	return api_policies_names(in) ||
	       json_path(in->world->root, "status", STATUS_POLICY_HASH, NULL);
}

bool api_policies_are_valid(const struct inputs *in)
{
	vec_foreach (const struct selected_policy *, p, &in->api_policies)
		if (p->error && !p->spec.is_report)
			return false;
	return true;
}

struct vec api_policies_objects(const struct inputs *in, const char *field)
{
	const struct vec defaults =
		policy_objects(in->arena, &in->api_policies, POLICY_DEFAULTS, field);
	struct vec all = policy_objects(in->arena, &in->api_policies, POLICY_OVERRIDES, field);

	vec_foreach (char *, name, &defaults)
		vec_add(in->arena, &all, name);
	return all;
}
