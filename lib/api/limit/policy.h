/* One rate limit, as a RateLimiting or an entry of policies.yaml defines it. */
#ifndef LIB_API_LIMIT_POLICY_H
#define LIB_API_LIMIT_POLICY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum policy_list {
	POLICY_RESOURCE,     /* type advance: of an operation */
	POLICY_APPLICATION,  /* of an application */
	POLICY_SUBSCRIPTION, /* of an application's subscription to an API */
	POLICY_LISTS,
};

enum policy_per {
	POLICY_PER_NOTHING,
	POLICY_PER_CLAIM,
	POLICY_PER_HEADER,
	POLICY_PER_ADDRESS,
};

struct policy_override {
	const char *value;
	int64_t count;
};

struct policy {
	const char *name;
	int64_t count;	       /* requests … */
	int64_t unit_time;     /* … in so many … */
	const char *time_unit; /* … of "sec", "min", "hour", "day", "week", "month", "year" */
	bool over_quota;       /* counted, but not refused when the limit is reached */

	/* lib/api/limit/conditions.h */
	int64_t bytes;		   /* … and so many of them; 0: any amount */
	const char *header;	   /* only requests with this header; NULL: all */
	const char *header_value;  /* NULL: any */
	const char *address_first; /* only from these addresses; NULL: all */
	const char *address_last;
	bool address_not;	 /* only from other ones */
	const char *claim;	 /* only callers whose token has this claim; NULL: all */
	const char *claim_value; /* NULL: any */

	/* lib/api/limit/per.h */
	enum policy_per per;
	const char *per_name; /* of the claim or the header */
	struct policy_override *overrides;
	size_t n_overrides;
};

#endif
