/* Fetches the keys that issuers publish, at a URL or by OpenID discovery: at the start, every few
 * minutes, and when a token names a key that is not known. Its request waits, unless the last fetch
 * failed. What cannot be fetched or read changes nothing: known keys stay. Each worker has its own.
 */
#ifndef GATEWAY_NGINX_AUTH_JWKS_H
#define GATEWAY_NGINX_AUTH_JWKS_H

#include "gateway/nginx/context.h"

bool jwks_configure(ngx_conf_t *cf, struct apim *m);
bool jwks_start(struct apim *m, ngx_cycle_t *cycle);
void jwks_stop(struct apim *m);

/* WAIT_ISSUER_KEYS. A poll starts a fetch, once a second at most. */
bool jwks_poll(struct ctx *ctx, struct wait *w);
ngx_int_t jwks_wait(struct ctx *ctx, const struct wait *w);

/* Every URL has been asked once: before that, good tokens could be refused. */
bool jwks_are_tried(const struct apim *m);

/* Why this worker cannot fetch the keys of an issuer other than the portal; NULL: it can. */
const char *jwks_error(const struct apim *m);

#endif
