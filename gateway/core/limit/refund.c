#include "gateway/core/limit/refund.h"

#include <sys/param.h>

#include "lib/base/arena.h"

/* Stored refunds outlive an upgrade, so this must not change. */
#define REFUND_MARK (UINT64_C(0x72666e64) << 32)

static bool use_is_refundable(const struct levels *l, size_t i)
{
	return l->refusals[i] == REFUSAL_SUBSCRIPTION_LIMIT &&
	       limit_window_s(l->uses[i].limit) >= WINDOW_QUOTA_S;
}

static struct window_key refund_key(struct window_key key)
{
	key.a ^= REFUND_MARK;
	window_key_mark_address(&key);
	return key;
}

static int64_t plan_calls(const struct levels *l, size_t i)
{
	return l->uses[i].limit->count + l->carried[i];
}

static int64_t entry_total(struct window_entry *e, enum window_measure m)
{
	return *window_own(e, m) + window_others(e, m);
}

static void limit_raise(struct levels *l, size_t i, struct window_entry *refunds)
{
	struct limit *raised = limit_copy(l->a, l->uses[i].limit);
	const int64_t total = entry_total(refunds, WINDOW_CALLS) +
			      MIN(entry_total(refunds, WINDOW_BYTES), plan_calls(l, i));
	const int64_t n = MIN(total, INT64_MAX - raised->count);

	raised->count += n;
	l->carried[i] -= n;
	l->uses[i].limit = raised;
}

void refunds_apply(struct levels *l, int64_t now_s)
{
	struct window_table *t = l->counters->table;

	for (size_t i = 0; i < l->n; i++) {
		if (!use_is_refundable(l, i))
			continue;
		const struct window_key key = refund_key(l->uses[i].key);
		struct window_entry *refunds = window_find(t, &key);

		if (!refunds)
			continue;
		window_look(t, &l->uses[i], 1, window_now_ms(t, now_s * 1000) / 1000);
		if (refunds->end_s >= l->uses[i].end_s) /* or else they are of an earlier window */
			limit_raise(l, i, refunds);
	}
}

void refunds_prepare(const struct levels *l, size_t shown, struct verdict *ret)
{
	bool is_last_plan = true;

	ret->refundable = NULL;
	for (size_t i = l->n; i-- > 0;) {
		if (use_is_refundable(l, i)) {
			struct refundable *quota = arena_alloc(l->a, sizeof(*quota));

			*quota = (struct refundable){ .key = refund_key(l->uses[i].key),
				.log_id = l->uses[i].log_id,
				.end_s = l->uses[i].end_s,
				.cap = plan_calls(l, i),
				.is_limit = i == shown,
				.is_plan_limit = is_last_plan,
				.next = ret->refundable };
			ret->refundable = quota;
		}
		if (l->refusals[i] == REFUSAL_SUBSCRIPTION_LIMIT)
			is_last_plan = false;
	}
}

bool refund_count(struct window_table *t, const struct refundable *quota, bool backend_got_call,
	int64_t now_s)
{
	struct window_entry *e =
		window_join(t, &quota->key, quota->end_s, window_now_ms(t, now_s * 1000) / 1000);

	if (!e)
		return false;
	window_mark_quota(e, quota->log_id);
	++*window_own(e, backend_got_call ? WINDOW_BYTES : WINDOW_CALLS);
	return !backend_got_call || entry_total(e, WINDOW_BYTES) <= quota->cap;
}
