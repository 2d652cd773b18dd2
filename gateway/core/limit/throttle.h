/* Which limits a request falls under, and whether it is within all of them.
 *
 * - API (900800): the tier at the root, else the key manager's; for the document
 * - operation (900802): the operation's tier; for the operation
 * - rateLimits of the API (900800), which replace Default and Unauthenticated, and of the operation
 *   (900802); each has a counter of its own
 * - subscription (900804): the token's subscribedAPIs, else Default; for application and API
 * - a consumer's plan (900804), instead of Default; for consumer and API
 * - application (900803): the token's application.tier; for application and user
 * - open (900804), instead of the last two: Unauthenticated; for address and API
 *
 * A caller without an application is its issuer, OAuth client and user, at both of its levels.
 * Without an issuer, its Security stands in that place.
 *
 * A limit with `per` has a counter for each value within its level: see per.h.
 *
 * All levels are looked at in this order, then all are counted: what is refused counts nowhere. A
 * name without a policy refuses with 900809.
 */
#ifndef GATEWAY_CORE_LIMIT_THROTTLE_H
#define GATEWAY_CORE_LIMIT_THROTTLE_H

#include "gateway/core/verdict.h"

struct arena;
struct share;
struct throttle;
struct token;
struct window_table;

/* Where requests are counted; shared by all workers of a gateway. */
struct core_counters {
	struct window_table *table;
	void (*lock)(void *arg); /* NULL: nobody else uses the table */
	void (*unlock)(void *arg);
	void *arg;
	struct share *share; /* with other replicas; NULL: there are none */

	/* These keep the members of a shared gateway apart. */
	const unsigned char *secret; /* for hashing keys; NULL selects the table's */
	uint32_t log_id;	     /* see struct window_entry */
};

/* A consumer that has a plan. Its key may have come beside a token. */
struct planned_consumer {
	const char *security;
	const char *name;
	const char *plan; /* NULL if the call has no such consumer */
};

/* Who calls. Texts are "" when nothing is known. */
struct caller {
	bool is_known;		   /* false: an operation without security; the address counts */
	const struct token *token; /* for its claims; may be NULL */
	bool has_application;
	const char *issuer;
	const char *security; /* that knows a caller without an issuer; NULL for others */
	const char *user;
	const char *application; /* its id; without has_application, that of the OAuth client */
	const char *application_tier;
	const char *subscription_tier;
	const char *api_tier; /* counts where the API's document names none */
	bool over_quota;      /* the limit of the subscription counts and refuses nothing */
	struct planned_consumer consumer;
};

/* counters NULL: own ones. */
struct throttle *throttle_new(const struct contract *c, const struct core_counters *counters);
void throttle_free(struct throttle *t); /* accepts NULL */

/* Counts the request of ret->api and ret->operation, or makes *ret the answer and is false. */
bool throttle_admit(struct throttle *t, struct arena *a, const struct core_request *r,
	const struct caller *who, struct verdict *ret);

void throttle_charge(
	struct throttle *t, const struct verdict *v, int64_t bytes, int64_t cost, int64_t now_s);

#endif
