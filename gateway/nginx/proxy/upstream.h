/* Where a request goes. All of it is one worker's own.
 *
 * - An endpoint has targets that take turns, and a circuit breaker. It counts failures for each
 *   protocol, and none that a client may have caused.
 * - A backend is one target: its addresses, and idle connections to them.
 * - A peer is one request's attempts, behind the interface of nginx' upstream module.
 *
 * Addresses are looked up again after their TTL by the next request, which goes on with the old
 * ones. Connections belong to a backend, so one that was checked for a host never serves another.
 * After a failure the request is rebuilt for the next target: its Host, path and scheme. Never sent
 * again are POST and PATCH that a backend may have read, and bodies of which a part is gone.
 */
#ifndef GATEWAY_NGINX_PROXY_UPSTREAM_H
#define GATEWAY_NGINX_PROXY_UPSTREAM_H

#include "gateway/nginx/context.h"
#include "gateway/nginx/telemetry/metrics.h"

char *upstream_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *conf); /* apim_balancer */
bool upstream_load(struct apim *m, struct err *err);

/* Addresses, failures and breakers carry over. Connections do not: the trust may have changed. */
void upstream_replace(struct apim *m, struct apim *old);

/* A step of request.c: sets ctx->target as soon as one has an address. */
ngx_int_t upstream_select(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* The endpoint's own Authorization; may be empty. */
struct span upstream_login(const struct apim *m, const struct ctx *ctx);

/* For the metrics, unless the client may have caused the error. */
void upstream_count_error(const struct ctx *ctx, enum upstream_error error);

#endif
