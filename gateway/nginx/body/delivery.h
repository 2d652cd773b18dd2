/* Follows a request's body until the backend has received it.
 *
 * A backend that cannot read chunks takes a streamed body for an empty one, and may report success.
 * If a hold (hold.h) has become a stream, such a response must not reach the caller as a success.
 */
#ifndef GATEWAY_NGINX_BODY_DELIVERY_H
#define GATEWAY_NGINX_BODY_DELIVERY_H

#include "gateway/nginx/context.h"

/* A step of response.c. It refuses a finished success that precedes the body. Otherwise it frees
 * the body if that has been sent, or keeps sending it. */
ngx_int_t delivery_continue(ngx_http_request_t *r, struct ctx *ctx);

/* Sets ctx->is_upload_lost if a successful response has ended before the body was delivered. Call
 * it when an attempt ends, while the connection to the backend is still open. */
void delivery_end_attempt(struct ctx *ctx);

/* Gives the log the reason and the remedy for a response that is withheld because of that flag. */
void delivery_record_loss(struct ctx *ctx);

#endif
