/* The response cache (`responseCache`). It uses nginx's proxy_cache in a separate location,
 * and adds the rules of RFC 9111 that nginx does not implement.
 *
 * Every request is decided first, so a cached response goes only to callers who may call the
 * backend, and counts like any other. The key contains everything that a backend could distinguish:
 * the member, the operation, the method, the target, the endpoint (production or sandbox), and what
 * the gateway and hooks send about the caller.
 */
#ifndef GATEWAY_NGINX_PROXY_CACHE_H
#define GATEWAY_NGINX_PROXY_CACHE_H

#include "gateway/nginx/context.h"

bool cache_configure(ngx_conf_t *cf, struct apim *m);
ngx_int_t cache_apply(ngx_http_request_t *r, struct ctx *ctx); /* a step of response.c */
bool cache_has(const struct ctx *ctx);		/* whether this request uses the cache */
ngx_int_t cache_forward(ngx_http_request_t *r); /* a content handler */
/* Invalidates cached responses after a successful request with an unsafe method, such as PUT. */
void cache_changed(struct apim *m, const struct ctx *ctx, ngx_uint_t status);
/* Invalidates all cached responses of a member that begins to serve the revision m. Writes are not
 * counted while the cache is off, so an earlier revision with the same contract may be outdated. */
void cache_invalidate_member(const struct apim *m);

/* Passes the request's conditions and range on to the backend after a cache miss. nginx would drop
 * them, although the response may not be storable. Returns false if memory is short. */
bool cache_forward_conditions(ngx_http_request_t *r);

/* The values of the variables that nginx.conf uses. */
struct span cache_key(struct ctx *ctx);
struct span cache_bypass(struct ctx *ctx);
struct span cache_no_store(struct ctx *ctx);

#endif
