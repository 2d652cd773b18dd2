#include "api-svc/inputs/api_policies.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/stage_version.h"
#include "compiler/bundle.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define STATUS_HASH "policyHash"

enum {
	MAX_CHANGES = 50, /* of one policy, in the status */
	MAX_TEXT = 1000,
	HASH_DIGITS = 16,
};

void api_policies_need(const struct inputs *in, struct needs *n)
{
	need_input(n, KIND_API_POLICY, in->world->system_ns, ALL_NAMES);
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
	/* With few counters, callers evict each other's counts. */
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

/* The schemes of a fetched document must not choose the Security, because each release can change
 * them. */
static void security_require(struct inputs *in)
{
	const struct vec *list = &in->api_policies;

	vec_foreach (const struct selected_policy *, p, list)
		if (p->error && !p->spec.is_report)
			return; /* this policy may name one, and is reported already */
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

/* `APIPolicy "a" and "b"`, of those in mode enforce; NULL: none. */
static const char *enforced_names(const struct inputs *in)
{
	struct str names;

	str_init(&names, in->arena, MAX_TEXT);
	vec_foreach (const struct selected_policy *, p, &in->api_policies)
		if (!p->spec.is_report)
			str_addf(&names, "%s \"%s\"", names.len > 0 ? " and" : "APIPolicy",
				p->spec.name);
	return names.len > 0 ? names.ptr : NULL;
}

void api_policies_refuse_image(struct inputs *in)
{
	if (enforced_names(in))
		stage_version_refuse(
			in, (struct stage_need){ STAGE_VERSION_POLICIES, enforced_names(in) });
}

/* ---- the status ---- */

/* NULL: none is enforced. */
static const char *enforced_hash(const struct inputs *in)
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

static size_t changes_count(const struct inputs *in, const struct selected_policy *p)
{
	size_t n = 0;

	vec_foreach (const struct toolkit_change *, c, &in->scan.changes)
		n += str_eq(c->policy, p->spec.name) && !c->is_skipped;
	return n;
}

static struct json *policy_status(const struct inputs *in, const struct selected_policy *p)
{
	struct arena *a = in->arena;
	struct json *changes = json_array(a);
	size_t n = 0;

	vec_foreach (const struct toolkit_change *, c, &in->scan.changes)
		if (str_eq(c->policy, p->spec.name) && n++ < MAX_CHANGES)
			json_add_str(a, changes, utf8_repair(a, c->text));
	if (n > MAX_CHANGES)
		json_add_str(a, changes, arena_printf(a, "and %zu more", n - MAX_CHANGES));
	return json_prune(json_format(a, "{'name':%s,'mode':%s,'changes':%j,'error':%s}",
		p->spec.name, p->spec.is_report ? "report" : "enforce", n > 0 ? changes : NULL,
		p->error ? utf8_repair(a, p->error) : NULL));
}

static struct check applied_check(const struct inputs *in)
{
	struct str text;

	str_init(&text, in->arena, MAX_TEXT);
	vec_foreach (const struct selected_policy *, p, &in->api_policies) {
		const size_t n = changes_count(in, p);

		str_addf(&text, "APIPolicy \"%s\" ", p->spec.name);
		if (p->error)
			str_add(&text, "is not valid; ");
		else if (!in->scanned)
			str_add(&text, p->spec.is_report ? "only reports; " : "applies; ");
		else
			str_addf(&text, "%s %zu change%s; ",
				p->spec.is_report ? "would make" : "makes", n, n == 1 ? "" : "s");
	}
	return check_ok(in->arena, COND_POLICY_APPLIED,
		enforced_names(in) ? REASON_APPLIED : REASON_REPORT_ONLY, "%ssee status.policies",
		text.ptr);
}

static struct check pending_check(const struct plan *p, const struct inputs *in)
{
	for (const struct condition_rule *r = condition_rules(KIND_API); r->type; r++) {
		const struct check *c = plan_check_get(p, r->type);

		if (r->role == ROLE_REQUIRED && c && c->state == CHECK_FAILED)
			return check_failed(p->arena, COND_POLICY_APPLIED, c->reason, PATIENCE_NONE,
				"the gateway keeps its last settings, and lacks the present version of %s; see condition %s",
				enforced_names(in), c->type);
	}
	return check_progressing(p->arena, COND_POLICY_APPLIED, REASON_PROGRESSING,
		"waiting for the gateway's pods to serve %s", enforced_names(in));
}

void api_policies_record(struct plan *p, const struct inputs *in, bool rolled_out)
{
	const char *wanted = enforced_hash(in);
	const char *served =
		rolled_out ? wanted
			   : json_str(json_path(p->world->root, "status", STATUS_HASH, NULL));
	struct json *list = json_array(p->arena);

	json_set_str(p->arena, p->status, STATUS_HASH, served);
	if (in->api_policies.n == 0)
		return;
	vec_foreach (const struct selected_policy *, policy, &in->api_policies)
		json_add(list, policy_status(in, policy));
	json_set(p->arena, p->status, "policies", list);
	if (!wanted || str_eq(wanted, served))
		plan_check(p, applied_check(in));
	else if (world_get(p->world, KIND_DEPLOYMENT, in->ns, in->name))
		plan_check(p, pending_check(p, in));
}
