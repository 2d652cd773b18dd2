/* Rate limits as the contract has them: named policies in three lists, as policies.yaml.
 *
 * Resource policies are the ones that documents name; application and subscription policies are
 * named by tokens, so all of them are there. Lists are sorted by name. "Unlimited" is no policy: a
 * tier of that name is no tier.
 */
#ifndef GATEWAY_CORE_CONTRACT_LIMITS_H
#define GATEWAY_CORE_CONTRACT_LIMITS_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct arena;

enum limit_list {
	LIMIT_RESOURCE,	    /* of an API or an operation */
	LIMIT_APPLICATION,  /* of an application's user */
	LIMIT_SUBSCRIPTION, /* of an application's use of one API; "Default", "Unauthenticated" */
	LIMIT_LISTS,
};

enum {
	ADDRESS_BYTES = 16,
	LIMITS_MAX = 20000,    /* policies of one list: more than a ConfigMap holds */
	LIMITS_MAX_LISTED = 4, /* in rateLimits of an API, or of an operation */
	LIMITS_MAX_OF_API = 2 * LIMITS_MAX_LISTED, /* with those that an APIPolicy adds */
	LIMIT_MAX_OVERRIDES = 1000,
};

/* What has a counter of its own, within the level of the limit. */
enum limit_per {
	LIMIT_PER_NOTHING,
	LIMIT_PER_CLAIM,
	LIMIT_PER_HEADER,
	LIMIT_PER_ADDRESS,
};

/* Another count for one value of a claim, or for one address. */
struct limit_override {
	const char *value;
	int64_t count;
	int64_t cost;	 /* 0 keeps the cost of the limit */
	const char *key; /* filled by the loader: the value as requests are compared with it */
	size_t key_bytes;
};

/* At most `count` requests in a window, and no further one when those before moved `bytes`. A
 * window begins with a whole unit of the clock (UTC) and lasts `units` of them. Requests that do
 * not satisfy the conditions are not limited and not counted. */
struct limit {
	const char *name;
	int64_t count;
	int64_t bytes; /* received and sent; 0: any amount */
	int64_t unit_s;
	int64_t units;
	bool over_quota;  /* counted, never refused */
	bool counts_cost; /* `bytes` is a cost, here and in the counters (ADR 183) */
	/* All lists of one API that name it share its counters. Those of a plan are shared by all
	 * APIs of the namespace. */
	bool counts_together;
	struct limit *burst; /* a plan's second window, or NULL */

	const char *header;	  /* in lower case; NULL: no condition */
	const char *header_value; /* NULL: any */
	bool has_address;
	bool address_not;	   /* all other addresses */
	const char *address_first; /* as written */
	const char *address_last;
	unsigned char address_from[ADDRESS_BYTES];
	unsigned char address_to[ADDRESS_BYTES];
	const char *claim;	 /* of the caller's token; NULL: no condition */
	const char *claim_value; /* NULL: any */

	enum limit_per per;
	const char *per_name;		  /* the claim, or the header in lower case */
	struct limit_override *overrides; /* the loader sorts them by key */
	size_t n_overrides;
};

/* A policy as something names it. */
struct tier {
	const char *name;	   /* NULL: none */
	const struct limit *limit; /* NULL although named: there is no such policy */
};

/* rateLimits. A loaded contract has the policy of each. */
struct tiers {
	struct tier *at;
	size_t n;
};

struct limits {
	bool given; /* false: this contract limits nothing */
	struct limit *lists[LIMIT_LISTS];
	size_t n[LIMIT_LISTS];
};

/* NULL: no such policy. */
const struct limit *limits_find(const struct limits *l, enum limit_list list, const char *name);

/* Returns a copy that shares the limit's texts, overrides and burst. */
struct limit *limit_copy(struct arena *a, const struct limit *l);

/* Seconds. */
int64_t limit_window_s(const struct limit *l);

#endif
