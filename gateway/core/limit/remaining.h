/* Writes into a verdict how much remains of the limits that a call was counted against. */
#ifndef GATEWAY_CORE_LIMIT_REMAINING_H
#define GATEWAY_CORE_LIMIT_REMAINING_H

#include "gateway/core/limit/window.h"
#include "gateway/core/verdict.h"

/* The result of window_take. The arrays have n elements. */
struct counted {
	const struct window_use *uses;
	const enum refusal_id *refusals; /* they identify the level of each use */
	const int64_t *carried;		 /* see struct levels */
	size_t n;
	size_t refused; /* the index of the limit that refused the call, or n */
};

/* Sets limit, plan_limit and cost. For an admitted call, it also sets `charged`. Returns the
 * index of the use that the response is about. */
size_t remaining_set(struct arena *a, const struct counted *c, struct verdict *ret);

/* Reads the metered counter again after the call was charged. The table must be locked. */
void remaining_update_cost(struct window_table *t, struct verdict_cost *cost, int64_t now_s);

#endif
