/* The condition AccessEnforced exists, and is False, while gateways run that are too old for `deny`
 * or `consumers` of their Securities. It does not depend on a valid API (ADR 106). */
#ifndef API_SVC_STATUS_OLD_GATEWAY_H
#define API_SVC_STATUS_OLD_GATEWAY_H

#include "lib/plan/check.h"

struct inputs;

struct check old_gateway_check(const struct inputs *in);

#endif
