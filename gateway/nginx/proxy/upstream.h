/* Where a request goes. A peer is one request's attempts, behind the interface of nginx' upstream
 * module.
 *
 * After a failure the request is rebuilt for the next target: its Host, path and scheme. Never sent
 * again are POST and PATCH that a backend may have read, and bodies of which a part is gone.
 */
#ifndef GATEWAY_NGINX_PROXY_UPSTREAM_H
#define GATEWAY_NGINX_PROXY_UPSTREAM_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/telemetry/metrics.h"

char *upstream_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf); /* apim_balancer */

/* A step of request.c: sets ctx->target as soon as one has an address. */
ngx_int_t upstream_select(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* The endpoint's own Authorization; may be empty. */
struct span upstream_login(const struct apim *m, const struct ctx *ctx);

/* For the metrics, unless the client may have caused the error. */
void upstream_count_error(const struct ctx *ctx, enum upstream_error error);

#endif
