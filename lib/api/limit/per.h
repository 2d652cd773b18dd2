/* The fields of a RateLimiting or of policies.yaml that decide which calls share a counter:
 *
 *   per: {claim: sub}                  or {header: X-Tenant}, or {address: true}
 *   overrides: [{value: customer-42, limit: 1000}]
 *   countTogether: true
 */
#ifndef LIB_API_LIMIT_PER_H
#define LIB_API_LIMIT_PER_H

#include "lib/api/field.h"
#include "lib/api/limit/policy.h"

/* Reads the members above from an object. `list` is the type of the policy, which
 * decides whether they are allowed. Pass POLICY_LISTS if the type is unknown. The policy must have
 * its name and period. */
void per_read(struct findings *f, const char *path, const struct json *from, enum policy_list list,
	struct policy *ret);

/* Writes those members into an object. */
void per_put(struct arena *a, const struct policy *p, struct json *to);

/* The field table of RateLimiting includes these. */
extern const struct field per_fields[3];
extern const struct field override_fields[3];

#endif
