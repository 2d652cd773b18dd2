/* Answers of backends, kept for those who ask next (x-wso2-response-cache): nginx' own cache in a
 * location of its own, with the rules of RFC 9111 that it leaves to others.
 *
 * Every request is decided first, so a kept answer is only given to callers who might have asked
 * the backend, and counts like any other. What a backend could tell apart is part of the key:
 * method, target, the endpoint (production or sandbox) and what the gateway and hooks say about the
 * caller.
 */
#ifndef GATEWAY_NGINX_PROXY_CACHE_H
#define GATEWAY_NGINX_PROXY_CACHE_H

#include "gateway/nginx/context.h"

bool cache_configure(ngx_conf_t *cf, struct apim *m);
ngx_int_t cache_apply(ngx_http_request_t *r, struct ctx *ctx); /* a step of response.c */
bool cache_has(const struct ctx *ctx);		/* the answer may be a kept one, or be kept */
ngx_int_t cache_forward(ngx_http_request_t *r); /* a content handler */
void cache_changed(struct apim *m, const struct ctx *ctx, ngx_uint_t status);

/* What nginx.conf asks for. */
struct span cache_key(struct ctx *ctx);
struct span cache_bypass(struct ctx *ctx);
struct span cache_no_store(struct ctx *ctx);

#endif
