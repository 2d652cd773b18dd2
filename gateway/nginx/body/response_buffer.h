/* Answers of backends on their way to the client: hooks first, then the document. What they look at
 * as a whole is held until it is complete; all others pass as they come. Nothing of an answer that
 * is held has been sent, so that whatever goes wrong is a fault in its place. */
#ifndef GATEWAY_NGINX_BODY_RESPONSE_BUFFER_H
#define GATEWAY_NGINX_BODY_RESPONSE_BUFFER_H

#include "gateway/nginx/context.h"

/* A step of response.c. NGX_DONE: the response is held, and goes to `release` when it is complete.
 */
ngx_int_t response_buffer_begin(ngx_http_request_t *r, struct ctx *ctx,
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body));
bool response_buffer_takes_body(const struct ctx *ctx);

/* The body of a response that was held. */
ngx_int_t response_buffer_take(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in);

#endif
