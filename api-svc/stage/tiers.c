#include "api-svc/stage/tiers.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/stage/stage.h"
#include "compiler/bundle.h"
#include "lib/api/apipolicy.h"
#include "lib/api/build.h"
#include "lib/api/limit/policies.h"
#include "lib/api/limit/ratelimiting.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"

enum {
	MESSAGE_MAX = 1000,
};

/* The policies of a document of ratelimit-svc; false when there is none that can be read. */
static bool read_document(
	const struct world *w, const char *ns, const char *map, struct policies *ret)
{
	const struct json *o = world_get(w, KIND_CONFIG_MAP, ns, map);
	const struct json *document;
	const char *text;
	struct err ignored;
	size_t n = 0;

	text = o ? data_entry(w->arena, o, POLICIES_KEY, &n) : NULL;
	document = text ? yaml_parse(w->arena, text, n, NULL, &ignored) : NULL;
	return document && policies_read(w->arena, document, ret, &ignored);
}

/* The policy of a RateLimiting. ret_why: why it gives none; NULL: there is no such object. */
static bool read_object(const struct world *w, const char *ns, const char *name, struct policy *ret,
	const char **ret_why)
{
	const struct json *o = world_get(w, KIND_RATE_LIMITING, ns, name);
	const struct finding *fatal;
	struct rate_limiting limiting;
	struct findings f;

	*ret_why = NULL;
	if (!o || meta_deleting(o))
		return false;
	findings_init(&f, w->arena);
	rate_limiting_decode(w->arena, o, &limiting, &f);
	fatal = findings_fatal(&f);
	if (fatal)
		*ret_why = arena_printf(
			w->arena, "is not valid (%s %.200s)", fatal->path, fatal->message);
	else if (limiting.list != POLICY_RESOURCE)
		*ret_why = "is not of type advance";
	*ret = limiting.policy;
	return !*ret_why;
}

/* What gives the tiers their policies. */
static const char *remedy(const struct world *w, const char *ns, const char *const *tiers, size_t n)
{
	bool is_missing = false;
	struct policy ignored;
	const char *why;
	struct str s;

	str_init(&s, w->arena, MESSAGE_MAX);
	for (size_t i = 0; i < n; i++) {
		(void)read_object(w, ns, tiers[i], &ignored, &why);
		is_missing = is_missing || !why;
		if (why)
			str_addf(&s, "%scorrect RateLimiting \"%s\" in namespace \"%s\", which %s",
				s.len > 0 ? "; " : "", tiers[i], ns, why);
	}
	if (is_missing)
		str_addf(&s,
			"%screate a RateLimiting of type advance with that name in namespace \"%s\"",
			s.len > 0 ? "; " : "", ns);
	return arena_printf(w->arena, "%s, or correct the tier", s.ptr);
}

/* With tiers of both sorts, the missing one gives the reason, and the remedy names all. */
static const char *reason(const struct inputs *in, const char *const *tiers, size_t n)
{
	struct policy ignored;
	const char *why;

	for (size_t i = 0; i < n; i++)
		if (!read_object(in->world, in->ns, tiers[i], &ignored, &why) && !why)
			return REASON_POLICY_NOT_FOUND;
	return REASON_INVALID_POLICY;
}

static bool is_built_in(const struct policies *defaults, const char *name)
{
	return policies_get(defaults, POLICY_RESOURCE, name) != NULL;
}

static bool find(const struct world *w, const struct inputs *in, const struct policies *defaults,
	const char *name, struct policy *ret)
{
	const struct policy *p = policies_get(defaults, POLICY_RESOURCE, name);
	struct policies all;
	const char *why;

	if (!p && read_object(w, in->ns, name, ret, &why))
		return true;
	if (!p && read_document(w, in->ns, POLICIES_CONFIG_MAP, &all))
		p = policies_get(&all, POLICY_RESOURCE, name);
	if (!p)
		return false;
	*ret = *p;
	ret->name = name;
	return true;
}

static void copy_list(
	struct arena *a, const struct policies *from, enum policy_list list, struct policies *to)
{
	vec_foreach (const struct policy *, p, &from->lists[list])
		policies_put(a, to, list, p);
}

/* The gateway has a policy for it, and must not lose its calls when the RateLimiting is deleted.
 * A gateway of an earlier release has no stage: its policies are those of its build. */
static bool was_built_with(const struct world *w, const struct inputs *in, const char *tier)
{
	const struct json *conf =
		world_get(w, KIND_SECRET, in->ns, names_gateway_conf(w->arena, in->name));
	struct toolkit_inputs built = { .policies = NULL };
	const char *text = stage_of_deployment(in);
	size_t n = text ? strlen(text) : 0;
	struct err ignored;

	if (!text && conf && !in->api.image)
		text = data_entry(w->arena, conf, GATEWAY_CONF_KEY, &n);
	return text && stage_read(w->arena, text, n, &built, &ignored) && built.policies &&
	       policies_get(built.policies, POLICY_RESOURCE, tier);
}

static void add_missing(const struct world *w, struct inputs *in, const char *tier)
{
	vec_add(w->arena, &in->missing_tiers, (void *)(uintptr_t)tier);
	if (was_built_with(w, in, tier))
		inputs_problem(in, PROBLEM_UNRESOLVED, reason(in, &tier, 1),
			"throttling tier \"%s\" has no policy any more; the gateway keeps its last one: %s",
			tier, remedy(w, in->ns, &tier, 1));
	else if (toolkit_names_contain(&in->scan.rate_limits, tier))
		inputs_problem(in, PROBLEM_UNRESOLVED, reason(in, &tier, 1),
			"rateLimits names \"%s\", which has no policy: %s", tier,
			remedy(w, in->ns, &tier, 1));
}

/* The deletion of RateLimiting "orders" gives its name to "orders-bulk". */
static void alias_warn(struct inputs *in, const struct json *holders, const char *tier)
{
	const struct world *w = in->world;
	const char *holder = json_get_str(
		holders, arena_printf(w->arena, "%s/%s", policy_list_key(POLICY_RESOURCE), tier));

	if (holder && !world_get(w, KIND_RATE_LIMITING, in->ns, tier))
		finding_add(&in->findings, FINDING_ADJUSTED,
			arena_printf(w->arena, "throttling tier \"%s\"", tier),
			"is only the alias of RateLimiting \"%.253s\"; write that name, or create RateLimiting \"%s\"",
			holder, tier);
}

/* The RateLimiting of the operator's namespace; else NULL. A team can write the prefix only in the
 * name of a throttling tier. */
static const char *policy_object(const struct inputs *in, const char *tier)
{
	return toolkit_names_contain(&in->scan.rate_limits, tier) ? api_policy_object(tier) : NULL;
}

static void policy_limit_read(struct inputs *in, const char *tier, struct policies *to)
{
	const char *why, *ns = in->world->system_ns;
	struct policy p;

	if (!read_object(in->world, ns, api_policy_object(tier), &p, &why)) {
		inputs_problem(in, PROBLEM_UNRESOLVED,
			why ? REASON_INVALID_POLICY : REASON_POLICY_NOT_FOUND,
			"an APIPolicy names RateLimiting \"%s\" of namespace \"%s\", which %s; ask an administrator to create or correct it",
			api_policy_object(tier), ns, why ? why : "is missing");
		return;
	}
	p.name = tier;
	policies_put(in->arena, to, POLICY_RESOURCE, &p);
}

bool tiers_get_of_policy(const struct inputs *in, const char *tier, struct policy *ret)
{
	const char *why;

	if (!read_object(in->world, in->world->system_ns, api_policy_object(tier), ret, &why))
		return false;
	ret->name = tier;
	return true;
}

void tiers_read(struct inputs *in)
{
	const struct world *w = in->world;
	const struct toolkit_names *tiers = &in->scan.tiers;
	const struct json *holders = policies_alias_holders(
		w->arena, world_get(w, KIND_CONFIG_MAP, in->ns, POLICIES_CONFIG_MAP));
	struct policies *all = arena_alloc(w->arena, sizeof(*all));
	struct policies defaults;
	struct policies callers;

	policies_defaults(w->arena, &defaults);
	for (size_t i = 0; i < tiers->n; i++) {
		struct policy p;

		alias_warn(in, holders, tiers->at[i]);
		if (policy_object(in, tiers->at[i]))
			policy_limit_read(in, tiers->at[i], all);
		else if (find(w, in, &defaults, tiers->at[i], &p))
			policies_put(w->arena, all, POLICY_RESOURCE, &p);
		else
			add_missing(w, in, tiers->at[i]);
	}
	if (!read_document(w, in->ns, CALLER_POLICIES_CONFIG_MAP, &callers))
		callers = defaults;
	copy_list(w->arena, &callers, POLICY_APPLICATION, all);
	copy_list(w->arena, &callers, POLICY_SUBSCRIPTION, all);
	in->policies = all;
}

void tiers_need(const struct inputs *in, struct needs *n)
{
	const struct world *w = in->world;
	const struct toolkit_names *tiers = &in->scan.tiers;
	struct policies defaults;
	struct policy p;
	const char *why;

	if (!in->scanned)
		return;
	policies_defaults(w->arena, &defaults);
	need_input(n, KIND_CONFIG_MAP, in->ns, CALLER_POLICIES_CONFIG_MAP);
	for (size_t i = 0; i < tiers->n; i++) {
		const char *name = tiers->at[i];

		if (policy_object(in, name))
			need_input(n, KIND_RATE_LIMITING, w->system_ns, policy_object(in, name));
		if (is_built_in(&defaults, name) || !name_is_subdomain(name))
			continue;
		need_input(n, KIND_RATE_LIMITING, in->ns, name);
		if (world_find(w, KIND_RATE_LIMITING, in->ns, name) &&
			!read_object(w, in->ns, name, &p, &why))
			need_input(n, KIND_CONFIG_MAP, in->ns, POLICIES_CONFIG_MAP);
		if (world_find(w, KIND_CONFIG_MAP, in->ns, POLICIES_CONFIG_MAP) &&
			!find(w, in, &defaults, name, &p))
			need_child(n, KIND_SECRET, in->ns, names_gateway_conf(w->arena, in->name));
	}
}

static bool last_limits_are_kept(const struct inputs *in)
{
	vec_foreach (const char *, tier, &in->missing_tiers)
		if (was_built_with(in->world, in, tier) ||
			toolkit_names_contain(&in->scan.rate_limits, tier))
			return true;
	return false;
}

struct check tiers_check(const struct inputs *in)
{
	const char *const *missing = (const char *const *)in->missing_tiers.at;
	const char *why;
	struct str s;

	if (in->scan.tiers.n == 0)
		return CHECK_NONE;
	if (in->missing_tiers.n == 0)
		return check_ok(in->arena, COND_POLICIES_RESOLVED, REASON_RESOLVED,
			"every throttling tier has its policy");
	str_init(&s, in->arena, MESSAGE_MAX);
	vec_foreach (const char *, name, &in->missing_tiers)
		if (s.len + strlen(name) + 8 < MESSAGE_MAX)
			str_addf(&s, "%s\"%s\"", s.len > 0 ? ", " : "", name);
	why = reason(in, missing, in->missing_tiers.n);
	return check_failed(in->arena, COND_POLICIES_RESOLVED, why,
		str_eq(why, REASON_POLICY_NOT_FOUND) ? PATIENCE_LATE : PATIENCE_NONE,
		"no policy for throttling tier %s; %s: %s", s.ptr,
		last_limits_are_kept(in) ? "the gateway keeps its last limits"
					 : "calls in that tier get status 500",
		remedy(in->world, in->ns, missing, in->missing_tiers.n));
}
