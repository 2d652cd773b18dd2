#include "cli/manifests/diff/lockouts.h"

#include "api-svc/inputs/inputs.h"
#include "cli/manifests/apis.h"
#include "cli/manifests/diff/security_edits.h"
#include "compiler/compile/requirement.h"
#include "compiler/openapi/reader.h"
#include "lib/api/apipolicy.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

static struct place object_place(
	struct arena *a, const char *kind, const char *name, const char *part)
{
	const char *shared = api_policy_object(name);

	return (struct place){ .path = arena_printf(
				       a, "%s %s, %s", kind, shared ? shared : name, part) };
}

/* Returns the file with the API's Security or RateLimiting of this name, or NULL. */
static const char *object_file(const struct version *v, enum kind kind, const char *name)
{
	const char *shared = api_policy_object(name);
	struct ref ref = { kind, shared ? v->cluster->system_ns : v->resolved->ns,
		shared ? shared : name };
	struct vec found = manifests_find(&v->set->index, ref);

	ref.ns = NULL;
	if (found.n == 0)
		found = manifests_find(&v->set->index, ref);
	return found.n > 0 ? ((const struct manifest *)found.at[found.n - 1])->file : NULL;
}

/* Returns a reader for the object's own file. A file gets only one diagnostic for each code and
 * place, so an edit is reported once, however many APIs use the object. */
static struct reader object_reader(struct reader r, const struct version *old,
	const struct version *fresh, enum kind kind, const char *name)
{
	const char *file = object_file(fresh, kind, name);

	if (!file)
		file = object_file(old, kind, name);
	r.document = file ? file : "";
	return r;
}

static void states_compare(struct reader *r, const struct inputs *old, const struct inputs *fresh)
{
	const char *was = old->api.portal.state, *now = fresh->api.portal.state;
	const struct place p = object_place(r->a, "API", fresh->name, "spec.portal.state");

	if (str_eq(was, now) || str_eq(was, "RETIRED"))
		return;
	if (str_eq(now, "RETIRED"))
		reader_warn(r, "ApiRetired", p,
			"is RETIRED now, which locks out its callers; use DEPRECATED until they have moved");
	if (str_eq(now, "BLOCKED"))
		reader_warn(r, "ApiBlocked", p,
			"is BLOCKED now, which locks out its callers; check that this is intended");
}

/* ---- limits ---- */

/* Two versions of one limit. */
struct limit_pair {
	struct reader *r;
	const struct policy *old;
	const struct policy *fresh;
	bool is_plan;
};

/* Warns if an amount allows a smaller burst or a lower rate than before. 0 means no limit. */
static void amounts_compare(const struct limit_pair *l, const char *what, int64_t was, int64_t now)
{
	const int64_t old_s = policy_period_s(l->old);
	const int64_t fresh_s = policy_period_s(l->fresh);
	const bool was_unlimited = was == 0 || l->old->over_quota;
	const bool is_slower = (double)now * (double)old_s < (double)was * (double)fresh_s;

	if (now == 0 || !(was_unlimited || now < was || is_slower))
		return;
	const char *before = was_unlimited
				     ? "any number"
				     : arena_printf(l->r->a, "%lld in %lld %s", (long long)was,
					       (long long)l->old->unit_time, l->old->time_unit);

	reader_warn(l->r, "LimitLowered",
		object_place(l->r->a, "RateLimiting", l->fresh->name, what),
		"allows %lld in %lld %s instead of %s; check that callers stay below that",
		(long long)now, (long long)l->fresh->unit_time, l->fresh->time_unit, before);
}

/* Returns the amounts for one caller, with or without an override. */
static struct policy_override allowance_of(const struct policy *p, const char *caller)
{
	for (size_t i = 0; i < p->n_overrides; i++) {
		const struct policy_override *o = &p->overrides[i];

		if (str_eq(o->value, caller))
			return (struct policy_override){ caller, o->count,
				o->cost > 0 ? o->cost : p->cost };
	}
	return (struct policy_override){ caller, p->count, p->cost };
}

/* Compares the amounts of each caller that has an override in this version. */
static void overrides_compare(const struct limit_pair *l, const struct policy *version)
{
	for (size_t i = 0; i < version->n_overrides; i++) {
		const char *caller = version->overrides[i].value;
		const struct policy_override was = allowance_of(l->old, caller);
		const struct policy_override now = allowance_of(l->fresh, caller);

		amounts_compare(
			l, arena_printf(l->r->a, "calls of %s", caller), was.count, now.count);
		amounts_compare(l, arena_printf(l->r->a, "cost of %s", caller), was.cost, now.cost);
	}
}

static void counting_compare(const struct limit_pair *l)
{
	const bool was_together = l->old->counting == POLICY_COUNTS_TOGETHER;
	const bool is_together = l->fresh->counting == POLICY_COUNTS_TOGETHER;
	const struct place p =
		object_place(l->r->a, "RateLimiting", l->fresh->name, "spec.countTogether");

	if (is_together && !was_together)
		reader_warn(l->r, "LimitLowered", p,
			"is true now, so %s share one counter; check that they stay below the limit together",
			l->is_plan ? "a caller's calls to all APIs"
				   : "the routes and operations that name the limit");
	if (was_together && !is_together)
		reader_warn(l->r, "BehaviorChanged", p,
			"is no longer true, so each %s admits the whole limit; check that the backend can take that",
			l->is_plan ? "API" : "route and operation");
}

static void bursts_compare(const struct limit_pair *l)
{
	static const struct policy none;
	const struct limit_pair bursts = { l->r, l->old->burst ? l->old->burst : &none,
		l->fresh->burst, l->is_plan };

	amounts_compare(&bursts, "spec.burst", bursts.old->count, bursts.fresh->count);
}

static void limit_compare(const struct limit_pair *l)
{
	if (l->fresh && l->fresh->burst)
		bursts_compare(l);
	if (!l->fresh || l->fresh->over_quota)
		return;
	amounts_compare(l, "calls", l->old->count, l->fresh->count);
	amounts_compare(l, "bytes", l->old->bytes, l->fresh->bytes);
	amounts_compare(l, "cost", l->old->cost, l->fresh->cost);
	overrides_compare(l, l->old);
	overrides_compare(l, l->fresh);
	counting_compare(l);
	if (l->old->per != POLICY_PER_NOTHING && l->fresh->per == POLICY_PER_NOTHING)
		reader_warn(l->r, "LimitLowered",
			object_place(l->r->a, "RateLimiting", l->fresh->name, "spec.per"),
			"was removed, so all callers share one counter; check that they stay below the limit together");
}

static void limits_compare(struct reader r, const struct version *old, const struct version *fresh)
{
	struct policies before, after;

	policies_complete(r.a, old->resolved->policies, &before);
	policies_complete(r.a, fresh->resolved->policies, &after);
	/* A token can name any limit of an application or a subscription. */
	for (enum policy_list list = 0; list < POLICY_LISTS; list++)
		vec_foreach (const struct policy *, p, &before.lists[list]) {
			if (list == POLICY_RESOURCE &&
				!toolkit_names_contain(&fresh->resolved->scan.tiers, p->name))
				continue;
			struct reader own =
				object_reader(r, old, fresh, KIND_RATE_LIMITING, p->name);

			limit_compare(&(struct limit_pair){ &own, p,
				policies_get(&after, list, p->name), list == POLICY_SUBSCRIPTION });
		}
}

void lockouts_warn(struct arena *a, const struct version *old, const struct version *fresh,
	struct toolkit_diagnostics *ret)
{
	struct reader r = { .a = a, .diagnostics = ret, .document = fresh->file };

	if (!old->resolved || !fresh->resolved)
		return;
	states_compare(&r, old->resolved, fresh->resolved);
	for (size_t i = 0; i < old->inputs.n_securities; i++) {
		const char *name = old->inputs.securities[i].name;
		struct reader own = object_reader(r, old, fresh, KIND_SECURITY, name);

		if (security_find(&fresh->inputs, name))
			security_edits_warn(&own, old, fresh, name);
	}
	limits_compare(r, old, fresh);
}
