/* Formats the gateway's own error responses (refusals) as problem details (RFC 9457), for APIs with
 * `errors: problem` or `errorBody`. */
#ifndef GATEWAY_CORE_PROBLEM_H
#define GATEWAY_CORE_PROBLEM_H

#include "gateway/core/verdict.h"

/* Replaces the body and type of a refusal. A backend's failure also gets 502, 503 or 504 in place
 * of 500. Other verdicts are left unchanged. Unless `template` is NULL, it shapes the body. */
void problem_convert(
	struct arena *a, const struct json *template, struct span request_id, struct verdict *v);

#endif
