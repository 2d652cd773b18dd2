/* Sets the condition AccessEnforced to False while running gateways are too old to enforce `deny`
 * or `consumers` of their Securities. Otherwise the condition is absent. The check runs even if the
 * API is invalid (ADR 106). */
#ifndef API_SVC_STATUS_OLD_GATEWAY_H
#define API_SVC_STATUS_OLD_GATEWAY_H

#include "lib/plan/check.h"

struct inputs;

struct check old_gateway_check(const struct inputs *in);

#endif
