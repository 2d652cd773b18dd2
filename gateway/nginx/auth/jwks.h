/* Fetches the keys that issuers publish, at a URL or by OpenID discovery: at the start, every few
 * minutes, and when a token names a key that is not known. Its request waits, unless the last fetch
 * failed. What cannot be fetched or read changes nothing: known keys stay. Each worker has its own.
 */
#ifndef GATEWAY_NGINX_AUTH_JWKS_H
#define GATEWAY_NGINX_AUTH_JWKS_H

#include "gateway/nginx/context.h"

bool jwks_configure(ngx_conf_t *cf, struct apim *m);

/* An issuer that the current revision has, too, keeps its keys and its schedule. */
bool jwks_load(struct apim *m, struct err *err);
void jwks_replace(struct apim *m, struct apim *old);

/* These fail if an issuer has no keys: one that the current revision lacks, or one that is a line
 * of the text. */
bool jwks_check_added(const struct apim *m, struct err *err);
bool jwks_check_listed(const struct apim *m, const char *issuers, struct err *err);

/* WAIT_ISSUER_KEYS. A poll starts a fetch, once a second at most. */
bool jwks_poll(struct ctx *ctx, struct wait *w);
ngx_int_t jwks_wait(struct ctx *ctx, const struct wait *w);

/* Every URL has been asked once: before that, good tokens could be refused. */
bool jwks_are_tried(const struct apim *m);

/* Why this worker cannot fetch the keys of an issuer other than the portal; NULL: it can. */
const char *jwks_error(const struct apim *m);

#endif
