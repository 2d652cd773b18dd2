/* One rate limit, as a RateLimiting or an entry of policies.yaml defines it. */
#ifndef LIB_API_LIMIT_POLICY_H
#define LIB_API_LIMIT_POLICY_H

#include <stddef.h>
#include <stdint.h>

/* The store of quotas holds amounts below 2^48. */
#define POLICY_MAX_COST INT64_C(100000000000000)

/* Subscription policies of those who name none: tokens without a subscription, and addresses that
 * call open operations. */
#define POLICY_DEFAULT "Default"
#define POLICY_UNAUTHENTICATED "Unauthenticated"

enum {
	POLICY_QUOTA_S = 3600, /* a limit with a period of this length or more is a quota */
};

enum policy_list {
	POLICY_RESOURCE,     /* limits an operation (type: advance) */
	POLICY_APPLICATION,  /* limits an application */
	POLICY_SUBSCRIPTION, /* limits an application's subscription to an API */
	POLICY_LISTS,
};

enum policy_per {
	POLICY_PER_NOTHING,
	POLICY_PER_CLAIM,
	POLICY_PER_HEADER,
	POLICY_PER_ADDRESS,
};

/* The field countTogether: whether the operations that list a limit share its counters, or for a
 * plan, whether all APIs of the namespace do. */
enum policy_counting {
	POLICY_COUNTING_UNSET, /* counts apart, but the author may not expect that */
	POLICY_COUNTS_APART,
	POLICY_COUNTS_TOGETHER,
};

struct policy_override {
	const char *value;
	int64_t count;
	int64_t cost; /* 0 keeps the cost of the policy */
};

struct policy {
	const char *name;
	int64_t count;	       /* the number of requests per window */
	int64_t unit_time;     /* the length of the window, in time_unit */
	const char *time_unit; /* "sec", "min", "hour", "day", "week", "month" or "year" */
	bool over_quota;       /* requests above the limit are counted, but not refused */

	/* The conditions (lib/api/limit/conditions.h). NULL matches every request. */
	int64_t bytes;	    /* the number of bytes per window, or 0 for no limit */
	int64_t cost;	    /* the same for the cost of calls; a policy never has both */
	const char *header; /* the request must have this header */
	const char *header_value;
	const char *address_first; /* the client's address must be in this range */
	const char *address_last;
	bool address_not;  /* the address must be outside the range instead */
	const char *claim; /* the caller's token must have this claim */
	const char *claim_value;

	/* Separate counters for each caller (lib/api/limit/per.h). */
	enum policy_per per;
	const char *per_name; /* the name of the claim or header */
	struct policy_override *overrides;
	size_t n_overrides;

	enum policy_counting counting;

	/* A plan's second window (lib/api/limit/burst.h), or NULL. It has only a count and a
	 * period. */
	const struct policy *burst;
};

/* NULL when it is no unit. Lower case, without regard to the case of text. */
const char *policy_time_unit(const char *text);

/* Seconds of one unit; a month has 30 days, a year 365. 0 when p is not valid. */
int64_t policy_unit_s(const struct policy *p);

int64_t policy_period_s(const struct policy *p);

#endif
