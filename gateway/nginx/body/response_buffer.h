/* Responses of backends on their way to the client: hooks first, then validation.
 *
 * A response that a hook reads, or that validation may refuse, is held until it is complete.
 * Nothing of it has been sent, so any failure becomes a fault in its place. A response whose
 * violations are only reported passes as it comes, and a copy is validated. */
#ifndef GATEWAY_NGINX_BODY_RESPONSE_BUFFER_H
#define GATEWAY_NGINX_BODY_RESPONSE_BUFFER_H

#include "gateway/nginx/context.h"

/* A step of response.c. NGX_DONE: the response is held, and goes to `release` when it is complete.
 */
ngx_int_t response_buffer_begin(ngx_http_request_t *r, struct ctx *ctx,
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body));

/* For a request with a state of FEATURE_RESPONSE_BUFFER. `pass` sends a body that is not held. */
ngx_int_t response_buffer_filter(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in,
	ngx_int_t (*pass)(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in));

#endif
