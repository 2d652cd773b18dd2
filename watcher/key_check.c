#include "watcher/key_check.h"

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"

static int64_t now_s(const struct index *ix)
{
	return ix->clock->now_ms(ix->clock->self) / 1000;
}

static void check_later(struct index *ix, struct root *r)
{
	if (r->keys.due_s != 0)
		return;
	r->keys.due_s = now_s(ix) + KEY_CHECK_DELAY_S;
	TAILQ_INSERT_TAIL(&ix->keys.delayed, r, keys.delayed);
}

static void check_now(struct index *ix, struct root *r)
{
	r->keys.is_requested = true;
	r->keys.requests++;
	compare_root(ix, r);
}

void key_check_read(struct index *ix, struct root *r, const struct json *api)
{
	const char *issuers = json_str(json_path(api, "status", STATUS_ISSUERS_HASH, NULL));
	const char *text = json_get_str(status_condition(api, COND_KEYS_AVAILABLE), "reason");
	const uint64_t reason = text ? graph_fingerprint(text) : 0;
	const bool has_changed = reason && r->keys.reason && reason != r->keys.reason;

	r->keys.reason = reason;
	/* Restart the delay, so that it counts from the last change. */
	graph_not_delayed(ix, r);
	if (!issuers) {
		graph_leave_group(ix, r);
		return;
	}
	graph_join_group(ix, r,
		graph_fingerprint(arena_printf(ix->scratch, "%s/%s", ref_of(api).ns, issuers)));
	if (!compare_is_active(ix))
		return;
	check_later(ix, r);
	for (struct root *other = TAILQ_FIRST(&r->keys.group->members); has_changed && other;
		other = TAILQ_NEXT(other, keys.member))
		if (other->keys.reason != reason)
			check_later(ix, other);
}

/* Returns the number of the period of KEY_CHECK_EVERY_S seconds that contains at_s. Each group (the
 * APIs of a namespace with the same issuers) has its periods shifted by its hash. This spreads the
 * checks over time, and gives a new leader the same schedule. */
static uint64_t group_period(const struct key_group *g, int64_t at_s)
{
	return ((uint64_t)at_s + g->key % KEY_CHECK_EVERY_S) / KEY_CHECK_EVERY_S;
}

/* In each period, one API of each group is checked, in rotation. Then the delayed checks that are
 * due are requested. */
void key_check_tick(struct index *ix)
{
	const int64_t before_s = ix->keys.ticked_s;
	const int64_t at_s = now_s(ix);

	if (at_s == before_s)
		return;
	ix->keys.ticked_s = at_s;
	for (struct key_group *g = ix->keys.groups; g && before_s != 0; g = g->hh.next) {
		struct root *r = TAILQ_FIRST(&g->members);

		if (group_period(g, at_s) == group_period(g, before_s))
			continue;
		TAILQ_REMOVE(&g->members, r, keys.member);
		TAILQ_INSERT_TAIL(&g->members, r, keys.member);
		check_now(ix, r);
	}
	for (int i = 0; i < KEY_CHECKS_PER_S; i++) {
		struct root *r = TAILQ_FIRST(&ix->keys.delayed);

		if (!r || r->keys.due_s > at_s)
			return;
		graph_not_delayed(ix, r);
		check_now(ix, r);
	}
}
