/* After an early response, nginx reads and drops the rest of the request's body for as long as the
 * socket has data. This file divides that reading into time slices, so that it cannot block the
 * worker. */
#ifndef GATEWAY_NGINX_BODY_UNREAD_BODY_H
#define GATEWAY_NGINX_BODY_UNREAD_BODY_H

#include "gateway/nginx/context.h"

/* Starts the slicing if the client is still sending. It is a step of response.c. */
ngx_int_t unread_body_slice(ngx_http_request_t *r, struct ctx *ctx);

#endif
