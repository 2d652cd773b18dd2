/* gRPC calls are checked like any other request, and forwarded by nginx's grpc_pass in a separate
 * location. The gateway's own responses are converted to gRPC statuses. */
#ifndef GATEWAY_NGINX_PROXY_GRPC_H
#define GATEWAY_NGINX_PROXY_GRPC_H

#include "gateway/nginx/context.h"

bool grpc_is_call(ngx_http_request_t *r);
bool grpc_deadline_has_passed(ngx_http_request_t *r);
ngx_int_t grpc_forward(ngx_http_request_t *r); /* a content handler */

/* Replaces the HTTP status with a gRPC status, before the header is sent. */
ngx_int_t grpc_answer(ngx_http_request_t *r, struct ctx *ctx);

/* Returns the grpc-status of a finished call, or -1 if it got no gRPC response. A stream without a
 * status is CANCELLED if the client has ended it, and else UNKNOWN. */
int grpc_code(const struct ctx *ctx);

/* Returns the HTTP status that corresponds to grpc_code, or `otherwise` if that is -1. */
ngx_uint_t grpc_http_status(const struct ctx *ctx, ngx_uint_t otherwise);

#endif
