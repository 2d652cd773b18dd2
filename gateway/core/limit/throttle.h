/* Admits a call if it is within all of its limits (levels.h), and otherwise refuses it.
 *
 * All levels are checked before any is counted, so a refused call counts nowhere. A name without a
 * policy refuses with 900809.
 */
#ifndef GATEWAY_CORE_LIMIT_THROTTLE_H
#define GATEWAY_CORE_LIMIT_THROTTLE_H

#include "gateway/core/limit/levels.h"

struct throttle;

/* counters NULL: own ones. */
struct throttle *throttle_new(const struct contract *c, const struct core_counters *counters);
void throttle_free(struct throttle *t); /* accepts NULL */

/* Counts the request of ret->api and ret->operation, or makes *ret the answer and is false. */
bool throttle_admit(struct throttle *t, struct arena *a, const struct core_request *r,
	const struct caller *who, struct verdict *ret);

void throttle_charge(
	struct throttle *t, const struct verdict *v, int64_t bytes, int64_t cost, int64_t now_s);

void throttle_refund(struct throttle *t, struct verdict *v, bool backend_got_call, int64_t now_s);

#endif
