/* Passes the responses of backends through hooks, and then through validation.
 *
 * A response that a hook reads, or that validation may refuse, is held until it is complete. After
 * a failure, the gateway can then still send an error instead. If violations are only reported, the
 * response is streamed, and a copy is validated.
 */
#ifndef GATEWAY_NGINX_PROXY_RESPONSE_BUFFER_H
#define GATEWAY_NGINX_PROXY_RESPONSE_BUFFER_H

#include "gateway/nginx/context.h"

/* A step of response.c. Returns NGX_DONE if it holds the response, and calls `release` once that is
 * complete. */
ngx_int_t response_buffer_begin(ngx_http_request_t *r, struct ctx *ctx,
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body));

/* The body filter for a request that has state for FEATURE_RESPONSE_BUFFER. It calls `pass` to send
 * a body that is not held. */
ngx_int_t response_buffer_filter(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in,
	ngx_int_t (*pass)(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in));

bool response_buffer_is_holding(const struct ctx *ctx);

/* Sends an error in place of the response that is being held. A body filter returns the result. */
ngx_int_t response_buffer_refuse(ngx_http_request_t *r, struct ctx *ctx, enum refusal_id refusal);

#endif
