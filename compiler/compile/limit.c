#include "compiler/compile/limit.h"

#include <assert.h>
#include <stdlib.h>

#include "compiler/compile/requirement.h"
#include "compiler/openapi/model.h"
#include "compiler/setting/rate_limits.h"
#include "compiler/setting/sign_in.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The lists of lib/api and of the contract are the same, in the same order. */
static_assert((int)POLICY_RESOURCE == (int)LIMIT_RESOURCE, "resource");
static_assert((int)POLICY_APPLICATION == (int)LIMIT_APPLICATION, "application");
static_assert((int)POLICY_SUBSCRIPTION == (int)LIMIT_SUBSCRIPTION, "subscription");
static_assert((int)POLICY_PER_CLAIM == (int)LIMIT_PER_CLAIM, "claim");
static_assert((int)POLICY_PER_HEADER == (int)LIMIT_PER_HEADER, "header");
static_assert((int)POLICY_PER_ADDRESS == (int)LIMIT_PER_ADDRESS, "address");

/* What the operations of all documents make necessary. */
struct wanted {
	bool secured; /* tokens may name any policy of application and subscription */
	bool open;
	bool all_resources;
	struct vec tiers; /* const struct model_tier * */
};

static bool is_tier(const struct model_tier *t)
{
	return t->name && !str_eq(t->name, "Unlimited");
}

static void want(struct arena *a, const struct model *m, struct wanted *w)
{
	vec_foreach (void *, tier, &m->rate_limits)
		vec_add(a, &w->tiers, tier);
	if (is_tier(&m->tier))
		vec_add(a, &w->tiers, (void *)(uintptr_t)&m->tier);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			w->secured |= model_checks_credentials(op);
			w->open |= !op->secured;
			if (is_tier(&op->tier))
				vec_add(a, &w->tiers, (void *)(uintptr_t)&op->tier);
		}
}

static bool is_named(const struct wanted *w, const char *name)
{
	vec_foreach (const struct model_tier *, t, &w->tiers)
		if (str_eq(t->name, name))
			return true;
	return false;
}

static bool is_wanted(const struct wanted *w, enum policy_list list, const char *name)
{
	if (list == POLICY_RESOURCE)
		return w->all_resources || is_named(w, name);
	if (w->open && list == POLICY_SUBSCRIPTION && str_eq(name, POLICY_UNAUTHENTICATED))
		return true;
	return w->secured;
}

static int by_name(const void *x, const void *y)
{
	return strcmp(((const struct limit *)x)->name, ((const struct limit *)y)->name);
}

static struct limit_override *overrides_of(struct arena *a, const struct policy *p)
{
	struct limit_override *all = arena_alloc(a, (p->n_overrides + 1) * sizeof(*all));

	for (size_t i = 0; i < p->n_overrides; i++)
		all[i] = (struct limit_override){ .value = p->overrides[i].value,
			.count = p->overrides[i].count,
			.cost = p->overrides[i].cost };
	return all;
}

static struct limit *burst_compile(struct arena *a, const struct policy *burst)
{
	if (!burst)
		return NULL;
	struct limit *l = arena_alloc(a, sizeof(*l));

	*l = (struct limit){ .name = burst->name,
		.count = burst->count,
		.unit_s = policy_unit_s(burst),
		.units = burst->unit_time };
	return l;
}

static void add(struct arena *a, struct limits *l, enum policy_list list, const struct policy *p)
{
	l->lists[list][l->n[list]++] = (struct limit){
		.name = p->name,
		.count = p->count,
		.unit_s = policy_unit_s(p),
		.units = p->unit_time,
		.over_quota = p->over_quota,
		.bytes = p->cost > 0 ? p->cost : p->bytes,
		.counts_cost = p->cost > 0,
		.counts_together = p->counting == POLICY_COUNTS_TOGETHER,
		.header = str_lower(a, p->header),
		.header_value = p->header_value,
		.address_first = p->address_first,
		.address_last = p->address_last,
		.address_not = p->address_not,
		.claim = p->claim,
		.claim_value = p->claim_value,
		.per = (enum limit_per)p->per,
		.per_name = p->per == POLICY_PER_HEADER ? str_lower(a, p->per_name) : p->per_name,
		.overrides = overrides_of(a, p),
		.n_overrides = p->n_overrides,
		.burst = burst_compile(a, p->burst),
	};
}

static void put_list(struct arena *a, const struct policies *p, const struct wanted *w,
	enum policy_list list, struct limits *l)
{
	l->lists[list] = arena_alloc(a, (p->lists[list].n + 1) * sizeof(struct limit));
	vec_foreach (const struct policy *, policy, &p->lists[list])
		if (is_wanted(w, list, policy->name))
			add(a, l, list, policy);
	if (l->n[list] > 1)
		qsort(l->lists[list], l->n[list], sizeof(struct limit), by_name);
}

static void check(const struct vec *models, const struct limits *l)
{
	static const char missing[] =
		"tier \"%.100s\": there is no such policy, so calls get status 500; create or correct "
		"the RateLimiting of type advance with that name, or correct the tier";

	vec_foreach (struct model *, m, models) {
		struct reader *r = &m->reader;

		vec_foreach (const struct model_tier *, t, &m->rate_limits)
			if (!limits_find(l, LIMIT_RESOURCE, t->name))
				reader_refuse(r, "PolicyNotFound", t->place,
					"there is no RateLimiting \"%.100s\" of type advance; create it or correct the name",
					t->name);
		if (is_tier(&m->tier) && !limits_find(l, LIMIT_RESOURCE, m->tier.name))
			reader_warn(r, "PolicyNotFound", m->tier.place, missing, m->tier.name);
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations)
				if (is_tier(&op->tier) &&
					!limits_find(l, LIMIT_RESOURCE, op->tier.name))
					reader_warn(r, "PolicyNotFound", op->tier.place, missing,
						op->tier.name);
	}
}

/* Refuses the limits on cost of a document without `cost`, because they would count nothing. */
static void cost_check(struct arena *a, struct model *m, const struct limits *l)
{
	struct wanted w = { 0 };

	if (m->contract.cost != COST_NOWHERE)
		return;
	want(a, m, &w);
	vec_foreach (const struct model_tier *, t, &w.tiers) {
		const struct limit *limit = limits_find(l, LIMIT_RESOURCE, t->name);

		if (limit && limit->counts_cost)
			reader_refuse(&m->reader, "InvalidRateLimit", t->place,
				"RateLimiting \"%.100s\" limits cost, which this API does not measure; set spec.cost to {format: llm} or {header: NAME}",
				t->name);
	}
}

struct limits limits_compile(
	struct arena *a, const struct vec *models, const struct policies *p, bool all_resources)
{
	struct wanted w = { .all_resources = all_resources };
	struct limits l = { .given = true };
	struct policies all;

	policies_complete(a, p, &all);
	vec_foreach (const struct model *, m, models)
		want(a, m, &w);
	for (enum policy_list list = 0; list < POLICY_LISTS; list++)
		put_list(a, &all, &w, list, &l);
	check(models, &l);
	vec_foreach (struct model *, m, models)
		cost_check(a, m, &l);
	return l;
}

void limits_check_plans(struct reader *r, const struct toolkit_inputs *in, const struct contract *c)
{
	for (size_t i = 0; i < c->n_schemes; i++) {
		const char *security = c->schemes[i].security;

		vec_foreach (const char *, plan, &security_find(in, security)->plans)
			if (!str_eq(plan, "Unlimited") &&
				!limits_find(&c->limits, LIMIT_SUBSCRIPTION, plan))
				reader_warn(r, "PlanNotFound", (struct place){ .path = security },
					"the consumers with the plan \"%.253s\" get status 503, because there is no such RateLimiting of type subscription; create it, or correct their plan",
					plan);
	}
}

struct tier limits_tier(const struct limits *l, const struct model_tier *t)
{
	if (!is_tier(t))
		return (struct tier){ NULL, NULL };
	return (struct tier){ t->name, limits_find(l, LIMIT_RESOURCE, t->name) };
}

void limits_resolve(const struct limits *l, struct tiers *list)
{
	for (size_t i = 0; i < list->n; i++)
		list->at[i].limit = limits_find(l, LIMIT_RESOURCE, list->at[i].name);
}

/* Returns the number of routes with an operation that lists the limit. */
static size_t routes_count(struct arena *a, const struct model *m, const char *limit)
{
	struct vec routes = { 0 };

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->route && rate_limits_contain(&op->contract.rate_limits, limit) &&
				!vec_has_str(&routes, op->route->name))
				vec_add(a, &routes, arena_dup(a, op->route->name));
	return routes.n;
}

void limits_note_separate_counters(struct model *m, const struct policies *p)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct policies built_in;

	if (!p)
		return;
	policies_defaults(a, &built_in);
	vec_foreach (const struct policy *, limit, &p->lists[POLICY_RESOURCE]) {
		if (limit->counting != POLICY_COUNTING_UNSET ||
			policies_get(&built_in, POLICY_RESOURCE, limit->name))
			continue;
		const size_t n = routes_count(a, m, limit->name);

		if (n > 1)
			reader_note(&m->reader, place_get(&m->reader, m->fields, "routes"),
				arena_printf(a,
					"%zu routes name RateLimiting \"%.253s\", and each has its own counter; "
					"set countTogether in that object to true for one counter, or to false to keep them apart",
					n, limit->name));
	}
}

/* Returns whether the namespace has left this subscription tier as it is built in. */
static bool tier_is_built_in(struct arena *a, const struct policies *p, const char *name)
{
	struct policies all, built_in;

	policies_complete(a, p, &all);
	policies_defaults(a, &built_in);
	return json_equal(policy_limit_json(a, policies_get(&all, POLICY_SUBSCRIPTION, name)),
		policy_limit_json(a, policies_get(&built_in, POLICY_SUBSCRIPTION, name)));
}

void limits_drop_built_in(
	struct arena *a, const struct policies *p, const struct model *m, struct contract_api *api)
{
	if (!m->has_default_limits && !m->is_stub)
		return;
	const bool is_caller_limit_built_in = tier_is_built_in(a, p, POLICY_DEFAULT);
	const bool is_address_limit_built_in = tier_is_built_in(a, p, POLICY_UNAUTHENTICATED);

	if (m->has_default_limits)
		api->replaces_default_limits =
			is_caller_limit_built_in && is_address_limit_built_in;
	api->skips_caller_limit &= is_caller_limit_built_in;
	api->skips_address_limit &= is_address_limit_built_in;
}

void limits_note_open_routes(struct model *m, const struct policies *p)
{
	struct reader *r = &m->reader;
	struct contract_api api = m->contract;

	if (m->routes.n == 0 || !tier_is_built_in(r->a, p, POLICY_UNAUTHENTICATED))
		return;
	limits_drop_built_in(r->a, p, m, &api);
	if (!api_limits_addresses(&api))
		return;
	vec_foreach (const struct model_path *, path, &m->paths)
		vec_foreach (const struct model_operation *, op, &path->operations)
			if (op->route && model_operation_is_open(op))
				reader_note(r, op->place,
					"is open, and has the built-in limit of 500 calls a minute for each address, because the API has a document; "
					"to replace that limit, set spec.rateLimits, where [] means none");
}
