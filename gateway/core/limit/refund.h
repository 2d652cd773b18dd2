/* Gives a call that has ended with a 5xx back to the quota of the caller's plan.
 *
 * A count is never lowered, because pods restore the highest total that they know. Instead, a
 * second counter holds the refunds, and raises the limit. Other pods learn of it from the store of
 * quotas, so shorter periods have no refunds.
 *
 * That counter's calls are those that no backend got. Its bytes are the number of the other calls,
 * of which at most the plan's own number are given back, because a caller can provoke timeouts. Its
 * key is marked as an address's, so that it yields to counts when a table or a log is full.
 *
 * The table must be locked for refunds_apply and refund_count.
 */
#ifndef GATEWAY_CORE_LIMIT_REFUND_H
#define GATEWAY_CORE_LIMIT_REFUND_H

#include "gateway/core/limit/levels.h"

/* A quota that an admitted call was counted against. */
struct refundable {
	struct window_key key; /* of the refunds */
	uint32_t log_id;
	int64_t end_s;
	int64_t cap;
	bool is_limit;	    /* verdict.limit describes this quota */
	bool is_plan_limit; /* verdict.plan_limit does */
	const struct refundable *next;
};

/* Raises the limit of each plan's quota by its refunds. */
void refunds_apply(struct levels *l, int64_t now_s);

/* Lists the quotas of an admitted call in ret->refundable. `shown` is the index of the use that
 * ret->limit describes. */
void refunds_prepare(const struct levels *l, size_t shown, struct verdict *ret);

/* Counts a refund in the window that admitted the call. Returns whether it raises the limit. */
bool refund_count(struct window_table *t, const struct refundable *quota, bool backend_got_call,
	int64_t now_s);

#endif
