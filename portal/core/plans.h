/* The plans that a user can choose from when subscribing to an API. A plan is a named rate limit,
 * such as "Gold".
 *
 * An API defines its plans in spec.portal.plans. Without that field, an imported API has the
 * built-in plans that its project lists, and any other API has only "Unlimited".
 *
 * Customers (external users, ADR 107) are offered only the plans with `customers: true`. Anonymous
 * visitors see the same selection, or all plans if the API has none for customers.
 */
#ifndef PORTAL_CORE_PLANS_H
#define PORTAL_CORE_PLANS_H

struct arena;
struct caller;
struct entry;
struct json;

/* Returns whether the API has a plan for customers. If not, the API is hidden from them. */
bool plans_admit_customers(const struct entry *e);

/* Returns the plans that the gateway enforces and that user `c` may choose, with the default first.
 * The list may be empty. A plan's `approval` is also true if this user's subscriptions to the API
 * need approval. */
struct json *plans_offered(struct arena *a, const struct entry *e, const struct caller *c);

/* Works like plans_offered, but includes the plan `present` even if only a publisher can assign
 * that plan. */
struct json *plans_of_subscriber(
	struct arena *a, const struct entry *e, const struct caller *c, const char *present);

/* Returns the names of the plans that user `c` may see. */
struct json *plans_names(struct arena *a, const struct entry *e, const struct caller *c);

/* Returns the plan with that name from a JSON array of plans, or NULL. */
const struct json *plans_find(const struct json *plans, const char *name);

/* Returns the title of the entry's plan of that name, or else the name. */
const char *plans_title(const struct entry *e, const char *name);

/* Returns an id for the plan with that name in the namespace of the gateway. */
const char *plans_shared_id(struct arena *a, const char *gateway, const char *plan);

#endif
