#include "api-svc/status/policy_status.h"

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/rollout/policy_update.h"
#include "compiler/policy/policy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_CHANGES = 50, /* listed for one policy */
	MAX_TEXT = 1000,
};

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
		api_policies_names(in) ? REASON_APPLIED : REASON_REPORT_ONLY,
		"%ssee status.policies", text.ptr);
}

static struct check pending_check(const struct plan *p, const struct inputs *in)
{
	for (const struct condition_rule *r = condition_rules(KIND_API); r->type; r++) {
		const struct check *c = plan_check_get(p, r->type);

		if (r->role == ROLE_REQUIRED && c && c->state == CHECK_FAILED)
			return check_failed(p->arena, COND_POLICY_APPLIED, c->reason, PATIENCE_NONE,
				"the gateway keeps its last settings, and lacks the present version of %s; see condition %s",
				api_policies_names(in), c->type);
	}
	return check_progressing(p->arena, COND_POLICY_APPLIED, REASON_PROGRESSING,
		"waiting for the gateway's pods to serve %s", api_policies_names(in));
}

void policy_status_record(struct plan *p, const struct inputs *in, bool rolled_out)
{
	const char *wanted = api_policies_hash(in);
	const struct check update = rolled_out ? CHECK_NONE : policy_update_check(p, in);
	const bool is_updated = update.type && update.state == CHECK_OK;
	const char *served =
		rolled_out || is_updated
			? wanted
			: json_str(json_path(p->world->root, "status", STATUS_POLICY_HASH, NULL));
	struct json *list = json_array(p->arena);

	json_set_str(p->arena, p->status, STATUS_POLICY_HASH, served);
	if (in->api_policies.n == 0)
		return;
	vec_foreach (const struct selected_policy *, policy, &in->api_policies)
		json_add(list, policy_status(in, policy));
	json_set(p->arena, p->status, "policies", list);
	if (update.type && !is_updated)
		plan_check(p, update);
	else if (!wanted || str_eq(wanted, served))
		plan_check(p, applied_check(in));
	else if (world_get(p->world, KIND_DEPLOYMENT, in->ns, in->name))
		plan_check(p, pending_check(p, in));
}
