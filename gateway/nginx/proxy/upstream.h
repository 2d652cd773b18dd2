/* The load balancer for nginx's upstream module. A peer holds the state of one request's attempts.
 *
 * After a failure, the request is rebuilt with the next target's Host, path, scheme and
 * credentials. A POST or PATCH that a backend may have read is never retried, nor is a request
 * whose body is no longer fully buffered.
 */
#ifndef GATEWAY_NGINX_PROXY_UPSTREAM_H
#define GATEWAY_NGINX_PROXY_UPSTREAM_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/telemetry/metrics.h"

char *upstream_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf); /* apim_balancer */

/* A step of request.c. It reads a small body of declared length before the first attempt if the
 * call may be retried, because a streamed body cannot be sent again. */
ngx_int_t upstream_await_body(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* A step of request.c. It chooses ctx->target, and waits for DNS if necessary. */
ngx_int_t upstream_select(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* A step of response.c. It reports the gateway's own error response to the circuit breaker, and
 * adds Retry-After if the circuit is open. */
ngx_int_t upstream_complete_refusal(ngx_http_request_t *r, struct ctx *ctx);

/* A step of response.c. It sets the cookie of session affinity if the session has a new backend. */
ngx_int_t upstream_add_cookie(ngx_http_request_t *r, struct ctx *ctx);

/* Counts an error in the metrics, unless the client may have caused it. */
void upstream_count_error(const struct ctx *ctx, enum upstream_error error);

#endif
