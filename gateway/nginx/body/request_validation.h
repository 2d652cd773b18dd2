/* The validation of a request's body: after it was read, or while it is streamed to the backend.
 *
 * The piece that completes a streamed body waits for the result. After a refusal the backend's
 * connection is closed without that piece, so no backend gets a whole invalid body. */
#ifndef GATEWAY_NGINX_BODY_REQUEST_VALIDATION_H
#define GATEWAY_NGINX_BODY_REQUEST_VALIDATION_H

#include "gateway/nginx/context.h"

/* Implements WAIT_VALIDATION. For a streamed body it only prepares the filter. */
bool request_validation_poll(struct ctx *ctx, struct wait *w);

void request_validation_init(void); /* installs the filter */

#endif
