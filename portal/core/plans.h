/* The plans of an API: the tiers that a subscription can have, with their limits.
 *
 * They are those of spec.portal.plans. An API without that field has the built-in tiers that its
 * import names, or only "Unlimited".
 *
 * A customer is offered only the plans with `customers: true`, and sees no API without one
 * (ADR 107). A visitor sees the same plans if the API has such plans.
 */
#ifndef PORTAL_CORE_PLANS_H
#define PORTAL_CORE_PLANS_H

#include <stdbool.h>

struct arena;
struct caller;
struct entry;
struct json;

bool plans_admit_customers(const struct entry *e);

/* Returns the plans that the gateway enforces and the caller may choose, with the default first.
 * The list may be empty. A plan's `approval` is also true if all subscriptions to the API need
 * approval. */
struct json *plans_offered(struct arena *a, const struct entry *e, const struct caller *c);

/* Returns the names of the tiers that the caller may see. */
struct json *plans_names(struct arena *a, const struct entry *e, const struct caller *c);

/* Returns the element with that name, or NULL. */
const struct json *plans_find(const struct json *plans, const char *name);

#endif
