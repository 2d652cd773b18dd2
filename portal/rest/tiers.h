/* Tiers of applications and subscriptions. "Unlimited" is the first: clients take the first for
 * what they make.
 */
#ifndef PORTAL_REST_TIERS_H
#define PORTAL_REST_TIERS_H

#include <stdbool.h>

#include "lib/api/limit/policies.h"

struct arena;
struct vec;

#define TIER_UNLIMITED "Unlimited"

/* struct policy *, without those that only gateways use. */
const struct vec *tiers_of(struct arena *a, enum policy_list list);

/* "50 requests a minute" */
const char *tier_text(struct arena *a, const struct policy *p);

/* "Unlimited, 50PerMin, …" */
const char *tier_names(struct arena *a, enum policy_list list);
bool tier_exists(struct arena *a, enum policy_list list, const char *name);

#endif
