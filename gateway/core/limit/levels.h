/* Chooses the counters that a call needs. Each level has its own fault code and its own keys:
 *
 * - API (900800): the tier at the root, else the key manager's; for the document
 * - operation (900802): the operation's tier; for the operation
 * - rateLimits of the API (900800), which replace Default and Unauthenticated, and of the operation
 *   (900802); each has a counter of its own
 * - subscription (900804): the token's subscribedAPIs, else Default; for application and API
 * - a consumer's plan (900804), instead of Default; for consumer and API
 * - application (900803): the token's application.tier; for application and user
 * - the burst of either plan (900807); for caller and API
 * - open (900804), instead of the caller's levels: Unauthenticated; for address and API
 *
 * A caller without an application is its issuer, OAuth client and user, at both of its levels.
 * Without an issuer, its Security stands in that place.
 *
 * A plan with countTogether has one counter for each caller in all APIs of the namespace.
 *
 * A limit with `per` has a counter for each value within its level: see per.h.
 */
#ifndef GATEWAY_CORE_LIMIT_LEVELS_H
#define GATEWAY_CORE_LIMIT_LEVELS_H

#include "gateway/core/limit/condition.h"
#include "gateway/core/limit/count.h"
#include "gateway/core/verdict.h"

struct cached_key;
struct token;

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
	bool has_claims; /* conditions read them: it has a JWT, an opaque token or a consumer's key
			  */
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

/* The parts of keys that come from a contract. The first two arrays have an element for each of its
 * APIs. */
struct level_texts {
	struct span *documents;	 /* the document's name in keys */
	struct span **shapes;	 /* its paths without the names of parameters */
	struct cached_key *keys; /* a cache of the keys that do not depend on the caller */
};

struct levels {
	const struct contract *contract;
	const struct level_texts *texts;
	const struct core_counters *counters;
	struct arena *a;
	const struct caller *who;
	struct condition_facts facts;
	const struct verdict *verdict;
	bool is_former; /* makes the keys of 0.2.0: see former.h */

	/* The result. */
	struct span document;
	struct window_use uses[WINDOW_USES];
	enum refusal_id refusals[WINDOW_USES];
	int64_t carried[WINDOW_USES]; /* what each use's count lacks to that of its policy */
	size_t n;
	const char *missing; /* a tier without a policy */
	bool lacks_plan; /* that tier is a consumer's plan, which may arrive after the consumer */
	bool has_former; /* some keys differ from those of 0.2.0 */
};

struct level_texts level_texts_make(struct arena *a, const struct contract *c);

/* Adds the counters of all levels. Returns false if a tier has no policy. */
bool levels_collect(struct levels *l);

/* Returns whether levels_collect would find no limit for an anonymous call, as for most open
 * routes. */
static inline bool anonymous_call_is_unlimited(const struct verdict *v)
{
	return !api_limits_addresses(v->api) && !v->api->tier.name && !v->operation->tier.name &&
	       v->api->rate_limits.n == 0 && v->operation->rate_limits.n == 0;
}

/* Returns what distinguishes the key of "30 days" from that of "1 month". It is 0 for the largest
 * unit, so that the usual periods have the same key in all releases. */
uint64_t level_unit_mark(const struct limit *limit);

#endif
