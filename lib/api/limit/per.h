/* A counter for each caller, as objects of kind RateLimiting and policies.yaml write it.
 *
 *   per: {claim: sub}                  or {header: X-Tenant}, or {address: true}
 *   overrides: [{value: customer-42, limit: 1000}]
 */
#ifndef LIB_API_LIMIT_PER_H
#define LIB_API_LIMIT_PER_H

#include "lib/api/field.h"
#include "lib/api/limit/policy.h"

/* Reads the members "per" and "overrides" of an object. list is POLICY_LISTS if it is unknown. */
void per_read(struct findings *f, const char *path, const struct json *from, enum policy_list list,
	struct policy *ret);

/* The same, into an object. */
void per_put(struct arena *a, const struct policy *p, struct json *to);

/* Parts of the table of kind RateLimiting. */
extern const struct field per_fields[3];
extern const struct field override_fields[2];

#endif
