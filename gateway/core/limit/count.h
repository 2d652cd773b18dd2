/* Counts requests against rate limits. The window_table holds the counters. If several replicas
 * enforce a limit together, `share` tracks the part of it that this replica may use. */
#ifndef GATEWAY_CORE_LIMIT_COUNT_H
#define GATEWAY_CORE_LIMIT_COUNT_H

#include "gateway/core/limit/window.h"

struct share;

/* Where requests are counted; shared by all workers of a gateway. */
struct core_counters {
	struct window_table *table;
	void (*lock)(void *arg); /* NULL if nobody else uses the table */
	void (*unlock)(void *arg);
	void *arg;
	struct share *share; /* NULL if there are no other replicas */

	/* These keep the members of a shared gateway apart. */
	const unsigned char *secret; /* for hashing keys; NULL selects the table's */
	uint32_t log_id;	     /* see struct window_entry */

	/* Hashes the keys of plans with countTogether, and is the same in all APIs of the
	 * namespace. NULL selects the table's secret. */
	const unsigned char *plans_secret;
};

static inline void core_counters_lock(const struct core_counters *c)
{
	if (c->lock)
		c->lock(c->arg);
}

static inline void core_counters_unlock(const struct core_counters *c)
{
	if (c->unlock)
		c->unlock(c->arg);
}

/* Counts one request against all n limits (at most WINDOW_USES), or against none. Returns n if it
 * was counted. Otherwise it returns the index of the first use that has reached its limit, or that
 * has to wait for another replica (is_lacking). `share` is NULL if the limits are not shared. */
size_t window_take(struct window_table *t, struct share *share, struct window_use *uses, size_t n,
	int64_t now_s);

/* Adds transferred bytes to the current window of each counter. */
void window_charge(struct window_table *t, struct share *share, const struct window_use *uses,
	size_t n, int64_t bytes, int64_t now_s);

#endif
