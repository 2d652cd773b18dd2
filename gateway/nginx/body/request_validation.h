/* Validates request bodies against their schemas. A body is either read completely and then
 * validated, or validated while it streams to the backend.
 *
 * When streaming, the gateway holds back the last bytes until the result is known. If it refuses
 * the body, it closes the backend's connection instead of sending them. The backend thus never
 * receives a refused body in full. */
#ifndef GATEWAY_NGINX_BODY_REQUEST_VALIDATION_H
#define GATEWAY_NGINX_BODY_REQUEST_VALIDATION_H

#include "gateway/nginx/context.h"

/* Starts or continues the validation that `w` describes. Returns false if the request cannot
 * proceed yet. A streamed body is only set up here, and is validated as it arrives. */
bool request_validation_poll(struct ctx *ctx, struct wait *w);

/* Frees the copy of a streamed body that is validated only for a report. The rest of the body then
 * passes unchecked. A copy that is being validated stays until a later call. */
void request_validation_yield(struct ctx *ctx);

void request_validation_init(void); /* installs the filter */

#endif
