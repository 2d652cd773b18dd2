#include "api-svc/status/policy_status.h"

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/stage/tiers.h"
#include "compiler/policy/policy.h"
#include "lib/api/limit/policy.h"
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

/* ---- a policy's Securities and RateLimitings, which teams cannot read directly ---- */

/* Describes an object. Returns NULL if it is missing, or is a default that the API does not use. */
typedef struct json *describe_fn(const struct inputs *in, const char *name, enum policy_part part);

static bool security_is_used(const struct inputs *in, const char *name)
{
	for (size_t i = 0; i < in->n_securities; i++)
		if (str_eq(in->securities[i].name, name))
			return true;
	return false;
}

static struct json *security_describe(
	const struct inputs *in, const char *name, enum policy_part part)
{
	struct arena *a = in->arena;
	struct json *issuers = json_array(a);
	struct toolkit_security s;

	if ((part == POLICY_DEFAULTS && !security_is_used(in, name)) ||
		!securities_get_public(in, name, &s))
		return NULL;
	for (const struct toolkit_issuer *i = s.issuers; i < s.issuers + s.n_issuers; i++)
		json_add(issuers, json_format(a, "{'issuer':%s,'audience':%s,'claims':%j}",
					  i->issuer, i->audience, i->claims));
	return json_format(a, "{'name':%s,'type':%s,'securityConfig':%j}", api_policy_object(name),
		s.type, s.n_issuers > 0 ? issuers : NULL);
}

static struct json *per_describe(struct arena *a, const struct policy *limit)
{
	if (limit->per == POLICY_PER_NOTHING)
		return NULL;
	if (limit->per == POLICY_PER_ADDRESS)
		return json_format(a, "{'address':true}");
	return json_format(
		a, "{%s:%s}", limit->per == POLICY_PER_CLAIM ? "claim" : "header", limit->per_name);
}

/* Describes a policy's rate limit for the status. The values in conditions and overrides are left
 * out, because they identify callers. */
static struct json *limit_describe(const struct inputs *in, const char *name, enum policy_part part)
{
	struct policy limit;

	if ((part == POLICY_DEFAULTS && !toolkit_names_contain(&in->scan.rate_limits, name)) ||
		!tiers_get_of_policy(in, name, &limit))
		return NULL;
	return json_format(in->arena,
		"{'name':%s,'requestCount':{'limit':%l},'cost':%j,'unitTime':%l,'timeUnit':%s,'per':%j,'stopOnQuotaReach':%b,'hasConditions':%b}",
		api_policy_object(name), limit.count,
		limit.cost > 0 ? json_format(in->arena, "{'limit':%l}", limit.cost) : NULL,
		limit.unit_time, limit.time_unit, per_describe(in->arena, &limit),
		!limit.over_quota,
		limit.header || limit.claim || limit.address_first || limit.n_overrides > 0);
}

/* Lists the objects of one field that apply to the API. Returns NULL if there is none. */
static struct json *objects_describe(const struct inputs *in, const struct api_policy *p,
	const char *field, describe_fn *describe)
{
	struct json *list = json_array(in->arena);

	for (enum policy_part part = POLICY_DEFAULTS; part <= POLICY_OVERRIDES; part++) {
		const struct vec names = policy_objects(in->arena, &in->api_policies, part, field);

		/* If several policies set the field, only the strongest one applies. */
		if (policy_strongest(&in->api_policies, part, field) != p)
			continue;
		vec_foreach (const char *, name, &names) {
			struct json *object = describe(in, name, part);

			if (object)
				json_add(list, json_prune(object));
		}
	}
	return json_first(list) ? list : NULL;
}

/* ---- the status ---- */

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
	return json_prune(json_format(a,
		"{'name':%s,'mode':%s,'changes':%j,'error':%s,'security':%j,'rateLimits':%j}",
		p->spec.name, p->spec.is_report ? "report" : "enforce", n > 0 ? changes : NULL,
		p->error ? utf8_repair(a, p->error) : NULL,
		objects_describe(in, &p->spec, "security", security_describe),
		objects_describe(in, &p->spec, "rateLimits", limit_describe)));
}

static size_t changes_count(const struct inputs *in, const struct selected_policy *p)
{
	size_t n = 0;

	vec_foreach (const struct toolkit_change *, c, &in->scan.changes)
		n += str_eq(c->policy, p->spec.name) && !c->is_skipped;
	return n;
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

/* Returns PolicyApplied for a gateway that does not serve the current policies yet. If a required
 * check has failed, this check fails with the same reason. */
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
	const char *wanted_hash = api_policies_hash(in);
	/* Without a complete rollout, the pods may still get the policies in a policy update. */
	const struct check update = rolled_out ? CHECK_NONE : policy_update_check(p, in);
	const bool is_updated = update.type && update.state == CHECK_OK;
	const char *served_hash =
		rolled_out || is_updated
			? wanted_hash
			: json_str(json_path(p->world->root, "status", STATUS_POLICY_HASH, NULL));
	struct json *list = json_array(p->arena);

	json_set_str(p->arena, p->status, STATUS_POLICY_HASH, served_hash);
	if (in->api_policies.n == 0)
		return;
	vec_foreach (const struct selected_policy *, policy, &in->api_policies)
		json_add(list, policy_status(in, policy));
	json_set(p->arena, p->status, "policies", list);
	if (update.type && !is_updated) /* the pods are loading that update, or refuse it */
		plan_check(p, update);
	else if (!wanted_hash || str_eq(wanted_hash, served_hash))
		plan_check(p, applied_check(in));
	else if (gateways_have_started(in))
		plan_check(p, pending_check(p, in));
}
