/* The built-in tiers (named rate limits, such as "50PerMin") of applications and subscriptions.
 * "Unlimited" comes first, because clients use the first tier as their default. */
#ifndef PORTAL_REST_TIERS_H
#define PORTAL_REST_TIERS_H

#include "lib/api/limit/policies.h"

struct arena;
struct vec;

#define TIER_UNLIMITED "Unlimited"

/* Returns the tiers (struct policy *), without those that only gateways use. */
const struct vec *tiers_of(struct arena *a, enum policy_list list);

/* Returns a description such as "50 requests a minute". */
const char *tier_text(struct arena *a, const struct policy *p);

/* Returns a list for messages, such as "Unlimited, 50PerMin, …". */
const char *tier_names(struct arena *a, enum policy_list list);
bool tier_exists(struct arena *a, enum policy_list list, const char *name);

#endif
