/* The second window of a plan, as a RateLimiting and policies.yaml write it:
 *
 *   burst: {limit: 20, timeUnit: sec, unitTime: 1}
 */
#ifndef LIB_API_LIMIT_BURST_H
#define LIB_API_LIMIT_BURST_H

#include "lib/api/field.h"
#include "lib/api/limit/policy.h"

/* Reads that member from an object. `list` is the type of the policy, or POLICY_LISTS if the type
 * is unknown. */
void burst_read(struct findings *f, const char *path, const struct json *from,
	enum policy_list list, struct policy *ret);

/* Writes that member into an object. */
void burst_put(struct arena *a, const struct policy *p, struct json *to);

/* The field table of RateLimiting includes these. */
extern const struct field burst_fields[3];

#endif
