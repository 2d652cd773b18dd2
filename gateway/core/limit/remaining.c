#include "gateway/core/limit/remaining.h"

#include <sys/param.h>

#include "lib/base/arena.h"

static bool use_is_of_plan(const struct counted *c, size_t i)
{
	return c->refusals[i] == REFUSAL_SUBSCRIPTION_LIMIT;
}

static bool use_is_burst(const struct counted *c, size_t i)
{
	return c->refusals[i] == REFUSAL_BURST_LIMIT;
}

static struct verdict_limit calls_of(const struct counted *c, size_t i)
{
	const struct window_use *u = &c->uses[i];

	return (struct verdict_limit){ u->limit->count + c->carried[i], MAX(u->left, 0), u->reset_s,
		u->is_shared };
}

/* Returns the state of the limit on bytes or cost. */
static struct verdict_limit amount_of(const struct window_use *u)
{
	const int64_t left = MAX(u->limit->bytes - u->bytes, 0);

	return (struct verdict_limit){ u->limit->bytes, MAX(left - u->other_bytes, 0), u->reset_s,
		u->is_shared };
}

static bool amount_is_used_up(const struct window_use *u)
{
	return u->limit->bytes > 0 && amount_of(u).remaining == 0;
}

static bool cost_is_used_up(const struct window_use *u)
{
	return u->limit->counts_cost && amount_is_used_up(u);
}

/* Calls and cost have different units, so they are compared by the fraction that remains. */
static double fraction_of(struct verdict_limit l)
{
	return (double)l.remaining / (double)l.count;
}

/* Sets ret->cost if there is a limit on cost. ret->limit must be set. */
static void cost_set(struct arena *a, const struct counted *c, struct verdict *ret)
{
	const struct window_use *nearest = NULL, *of_plan = NULL;
	struct window_use *metered;

	for (size_t i = 0; i < c->n; i++) {
		const struct window_use *u = &c->uses[i];

		if (!u->limit->counts_cost)
			continue;
		if (!nearest || fraction_of(amount_of(u)) < fraction_of(amount_of(nearest)))
			nearest = u;
		if (use_is_of_plan(c, i))
			of_plan = u;
	}
	if (!nearest)
		return;
	metered = arena_alloc(a, sizeof(*metered));
	*metered = of_plan ? *of_plan : *nearest;
	ret->cost = arena_alloc(a, sizeof(*ret->cost));
	ret->cost->metered_use = metered;
	ret->cost->metered = amount_of(metered);
	if (fraction_of(amount_of(nearest)) < fraction_of(ret->limit))
		ret->cost->shown = amount_of(nearest);
}

/* Shows the limit that the client will meet first, and returns its index. A burst would hide the
 * quota, so it is not shown. It is never the first use, because it follows its plan. */
static size_t admission_describe(struct arena *a, const struct counted *c, struct verdict *ret)
{
	struct window_use *charged = NULL;
	size_t nearest = 0;

	for (size_t i = 0; i < c->n; i++) {
		if (c->uses[i].left < c->uses[nearest].left && !use_is_burst(c, i))
			nearest = i;
		if (use_is_of_plan(c, i))
			ret->plan_limit = calls_of(c, i);
		if (c->uses[i].limit->bytes == 0)
			continue;
		if (!charged)
			charged = arena_alloc(a, c->n * sizeof(*charged));
		charged[ret->n_charged++] = c->uses[i];
	}
	ret->limit = calls_of(c, nearest);
	ret->charged = charged;
	if (charged)
		cost_set(a, c, ret);
	return nearest;
}

/* Shows the reached limit that ends last, because a retry before that would fail. If the cost is
 * used up, calls may remain, so they are not reported as used up. Returns the index of the
 * limit that the response names, which is a burst only if the headers show that burst. */
static size_t refusal_describe(struct arena *a, const struct counted *c, struct verdict *ret)
{
	size_t last = c->refused;

	for (size_t i = last + 1; i < c->n; i++) {
		const struct window_use *u = &c->uses[i];

		if (!u->limit->over_quota && u->reset_s > c->uses[last].reset_s &&
			(u->left <= 0 || amount_is_used_up(u)))
			last = i;
	}
	if (use_is_of_plan(c, c->refused) && !cost_is_used_up(&c->uses[c->refused]))
		ret->plan_limit = calls_of(c, c->refused);
	ret->limit = calls_of(c, last);
	ret->limit.remaining = 0;
	cost_set(a, c, ret);
	if (ret->cost && cost_is_used_up(&c->uses[last])) {
		ret->cost->shown = amount_of(&c->uses[last]);
		ret->limit.count = 0;
	}
	return use_is_burst(c, last) || use_is_burst(c, c->refused) ? last : c->refused;
}

size_t remaining_set(struct arena *a, const struct counted *c, struct verdict *ret)
{
	if (c->refused < c->n)
		return refusal_describe(a, c, ret);
	return c->n > 0 ? admission_describe(a, c, ret) : 0;
}

void remaining_update_cost(struct window_table *t, struct verdict_cost *cost, int64_t now_s)
{
	const struct window_use *before = cost->metered_use;
	struct window_use after = *before;

	window_look(t, &after, 1, now_s);
	if (after.end_s == before->end_s)
		after.other_bytes = MAX(after.other_bytes, before->other_bytes);
	cost->metered = amount_of(&after);
}
