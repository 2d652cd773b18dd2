/* Many frameworks run a call with another method if a header, the query or the body names one. The
 * gateway checks the call with its real method, so it forwards such a call only if that check also
 * covers the named method. decision.h has the step for headers and the query. */
#ifndef GATEWAY_CORE_METHOD_OVERRIDE_H
#define GATEWAY_CORE_METHOD_OVERRIDE_H

#include "gateway/core/http/route.h"

/* Returns the methods that the body of this POST may name. Returns 0 if the body need not be
 * searched, because OPA does not judge the call, and no other method at its URL is hidden or admits
 * fewer callers. */
unsigned int method_overrides_in_body(const struct routed_call *call);

#endif
