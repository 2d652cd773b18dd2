/* Formats the gateway's own error responses (refusals) as problem details (RFC 9457), for APIs with
 * `errors: problem`. */
#ifndef GATEWAY_CORE_PROBLEM_H
#define GATEWAY_CORE_PROBLEM_H

#include "gateway/core/verdict.h"

/* Replaces the body and type of a refusal. A backend's failure also gets 502, 503 or 504 in place
 * of 500. Other verdicts are left unchanged. */
void problem_convert(struct arena *a, struct verdict *v);

#endif
