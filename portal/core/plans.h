/* The plans of an API: the tiers that a subscription can have, with their limits.
 *
 * They are those of spec.portal.plans. An API without that field has the built-in tiers that its
 * import names, or only "Unlimited".
 */
#ifndef PORTAL_CORE_PLANS_H
#define PORTAL_CORE_PLANS_H

struct arena;
struct entry;
struct json;

/* [{name, description, limit, approval}]: the plans that the gateway enforces, the default first.
 * approval is also true if all subscriptions to the API need it. The list may be empty. */
struct json *plans_offered(struct arena *a, const struct entry *e);

/* Returns the element with that name, or NULL. */
const struct json *plans_find(const struct json *plans, const char *name);

#endif
