/* Calls of gRPC: judged like any request, passed on by nginx' own grpc_pass in a location of its
 * own, and answered in gRPC's words when the answer is ours. */
#ifndef GATEWAY_NGINX_PROXY_GRPC_H
#define GATEWAY_NGINX_PROXY_GRPC_H

#include "gateway/nginx/context.h"

bool grpc_is_call(ngx_http_request_t *r);
bool grpc_deadline_has_passed(ngx_http_request_t *r);
ngx_int_t grpc_forward(ngx_http_request_t *r); /* a content handler */

/* Puts a status of gRPC in the place of HTTP's, before the header is sent. */
ngx_int_t grpc_answer(ngx_http_request_t *r, struct ctx *ctx);

/* The grpc-status of a call that has ended; -1 if it got no response of gRPC. A stream without
 * a status is CANCELLED if the client has ended it, and else UNKNOWN. */
int grpc_code(const struct ctx *ctx);

/* The status of HTTP that means the same, or `otherwise` for -1. */
ngx_uint_t grpc_http_status(const struct ctx *ctx, ngx_uint_t otherwise);

#endif
