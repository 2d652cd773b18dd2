/* Counts requests and bytes against rate limits in fixed time windows. A window_use pairs a limit
 * with the key of its counter. If several replicas enforce a limit together, `share` tracks the
 * part that this replica may use; otherwise it is NULL. */
#include "gateway/core/limit/count.h"

#include <sys/param.h>

#include "gateway/core/replica/share.h"

static int64_t common_now_s(struct window_table *t, int64_t now_s)
{
	return window_now_ms(t, now_s * 1000) / 1000;
}

/* Returns whether the limit refuses the request, because its calls or bytes are used up, or because
 * this replica has used its part of a shared limit. A limit with over_quota never refuses. */
static bool limit_is_reached(struct share *share, struct window_use *u)
{
	const struct limit *l = u->limit;

	if (l->over_quota)
		return false;
	if (u->left <= 0 || (l->bytes > 0 && u->bytes >= l->bytes - u->other_bytes))
		return true;
	if (!share || !share_is_divided(share, l))
		return false;
	const int64_t left_in_store = u->left;
	const bool has_room = share_has_room(share, u);

	/* A lease can be older than the calls that other gateways have stored. */
	u->left = MIN(u->left, left_in_store);
	return !has_room;
}

/* Counts a request against all n limits and returns n. If a limit is reached, it counts nothing and
 * returns that limit's index. */
size_t window_take(struct window_table *t, struct share *share, struct window_use *uses, size_t n,
	int64_t now_s)
{
	struct window_entry *e[WINDOW_USES];

	now_s = common_now_s(t, now_s);
	window_look(t, uses, n, now_s);
	for (size_t i = 0; i < n; i++) {
		if (limit_is_reached(share, &uses[i])) {
			uses[i].left = 0;
			return i;
		}
	}
	/* Look up the entries only now, because share_has_room may have created or evicted
	 * counters. */
	window_ensure(t, uses, n, now_s, e);
	for (size_t i = 0; i < n; i++) {
		uses[i].count = ++e[i]->count;
		uses[i].left--;
		if (share)
			share_took(share, e[i], &uses[i]);
	}
	return n;
}

void window_charge(struct window_table *t, struct share *share, const struct window_use *uses,
	size_t n, int64_t bytes, int64_t now_s)
{
	now_s = common_now_s(t, now_s);
	for (size_t i = 0; i < n; i++) {
		struct window_entry *e;

		window_ensure(t, &uses[i], 1, now_s, &e);
		e->bytes = bytes > INT64_MAX - e->bytes ? INT64_MAX : e->bytes + bytes;
		if (share)
			share_moved(share, e, &uses[i]);
	}
}
