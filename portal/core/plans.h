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

/* Those of kind PortalAPI that the gateway enforces and the caller may choose, the default first.
 * approval is also true if all subscriptions to the API need it. The list may be empty. */
struct json *plans_offered(struct arena *a, const struct entry *e, const struct caller *c);

/* The names of the tiers that the caller may know of. */
struct json *plans_names(struct arena *a, const struct entry *e, const struct caller *c);

/* Returns the element with that name, or NULL. */
const struct json *plans_find(const struct json *plans, const char *name);

#endif
