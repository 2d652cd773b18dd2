/* Warns if a plan with countTogether may admit more than its quota, because the API's gateway
 * counts alone, or because the namespace has outgrown the size that was measured.
 *
 * Only an API that offers such a plan in the portal, or has a consumer with one, is checked. The
 * watcher sees neither a gateway's metrics nor other gateways' pods, so the check polls.
 */
#ifndef API_SVC_STATUS_SHARED_PLANS_H
#define API_SVC_STATUS_SHARED_PLANS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;

void shared_plans_need(const struct inputs *in, struct needs *n);

/* Sets the condition SharedPlansAtRisk. */
struct check shared_plans_check(const struct inputs *in);

#endif
