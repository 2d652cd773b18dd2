/* Counts a request in the table, and in the share of this replica if there are others. */
#ifndef GATEWAY_CORE_LIMIT_COUNT_H
#define GATEWAY_CORE_LIMIT_COUNT_H

#include "gateway/core/limit/window.h"

struct share;

/* Counts one request everywhere or nowhere: n when it was counted, else the index of the first use
 * whose limit is reached, or is_lacking. n is at most WINDOW_USES. share NULL: nobody else counts
 * for these limits. */
size_t window_take(struct window_table *t, struct share *share, struct window_use *uses, size_t n,
	int64_t now_s);

/* Adds to what the requests of the counters moved, in the window that runs now. */
void window_charge(struct window_table *t, struct share *share, const struct window_use *uses,
	size_t n, int64_t bytes, int64_t now_s);

#endif
