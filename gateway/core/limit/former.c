#include "gateway/core/limit/former.h"

#include <sys/param.h>

#include "gateway/core/limit/period.h"

static bool has_quota(const struct levels *l)
{
	for (size_t i = 0; i < l->n; i++)
		if (limit_window_s(l->uses[i].limit) >= WINDOW_QUOTA_S)
			return true;
	return false;
}

/* What the counter has left of its limit. */
static const struct limit *limit_rest(struct arena *a, const struct window_use *u)
{
	struct limit *rest = limit_copy(a, u->limit);

	rest->count = u->left;
	if (rest->bytes > 0)
		rest->bytes = MAX(rest->bytes - u->bytes - u->other_bytes, 1);
	return rest;
}

static bool former_may_exist(const struct core_counters *c, const struct levels *l)
{
	bool may_exist = false;

	core_counters_lock(c);
	for (size_t i = 0; i < l->n && !may_exist; i++) {
		const struct window_entry *e = window_find(c->table, &l->uses[i].key);

		may_exist = !e || e->searched != window_table_joins(c->table);
	}
	core_counters_unlock(c);
	return may_exist;
}

/* Reports whether the window belongs to the month from before an edit to "30 days", for example.
 * A window of 30 days that an earlier release began has the same key, and may end on the 1st too.
 */
static bool window_is_of_larger_unit(const struct window_entry *e, const struct window_entry *own,
	const struct limit *limit, int64_t now_s)
{
	const struct limit larger = { .unit_s = period_largest_unit_s(limit), .units = 1 };

	if (level_unit_mark(limit) == 0 || period_end_s(&larger, e->end_s - 1) != e->end_s)
		return false;
	return e->has_largest_unit ||
	       (own && own->end_s > now_s && window_others(own, WINDOW_CALLS) > 0);
}

/* Returns the running window under the key of 0.2.0, or else of 0.3.0, or NULL if there is none. */
static const struct window_entry *former_find(struct window_table *table,
	const struct window_use *u, struct window_key oldest, int64_t now_s)
{
	const struct window_key keys[] = { oldest,
		{ u->key.a ^ level_unit_mark(u->limit), u->key.b } };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		const struct window_entry *e = window_find(table, &keys[i]);

		if (e && e->end_s > now_s)
			return e;
	}
	return NULL;
}

void former_continue(struct levels *l, int64_t now_s)
{
	const struct core_counters *c = l->counters;

	if (!has_quota(l) || !former_may_exist(c, l))
		return;
	struct levels former = *l;

	former.n = 0;
	former.is_former = true;
	(void)levels_collect(&former);
	core_counters_lock(c);
	now_s = window_now_ms(c->table, now_s * 1000) / 1000;
	for (size_t i = 0; i < l->n; i++) {
		struct window_use *u = &l->uses[i];
		const struct window_entry *e = former_find(c->table, u, former.uses[i].key, now_s);
		struct window_entry *own = window_find(c->table, &u->key);

		if (!e || e == own || u->is_shared ||
			window_is_of_larger_unit(e, own, u->limit, now_s)) {
			if (own)
				own->searched = window_table_joins(c->table);
			continue;
		}
		window_look(c->table, u, 1, now_s);
		l->carried[i] = u->limit->count - u->left;
		u->limit = limit_rest(l->a, u);
		u->key = e->key;
	}
	core_counters_unlock(c);
}
