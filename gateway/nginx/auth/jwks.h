/* Connects a revision's issuers to their published keys (key_source.h). A request whose token names
 * an unknown key waits for a new fetch, unless the last one failed. */
#ifndef GATEWAY_NGINX_AUTH_JWKS_H
#define GATEWAY_NGINX_AUTH_JWKS_H

#include "gateway/nginx/context.h"

bool jwks_configure(ngx_conf_t *cf, struct apim *m);

/* Sets up a revision's issuers. An issuer that the current revision also has keeps its keys and its
 * schedule. */
bool jwks_load(struct apim *m, struct err *err);

/* Fails if an issuer that this revision adds has no keys. */
bool jwks_check_added(const struct apim *m, struct err *err);
/* Fails if one of `issuers`, which lists one per line, has no keys. */
bool jwks_check_listed(const struct apim *m, const char *issuers, struct err *err);

/* These implement WAIT_ISSUER_KEYS. A poll starts a fetch, at most once a second. */
bool jwks_poll(struct ctx *ctx, struct wait *w);
ngx_int_t jwks_wait(struct ctx *ctx, const struct wait *w);

/* Returns whether every URL has been tried once. Until then, valid tokens could be refused. */
bool jwks_are_tried(const struct apim *m);

/* Returns why this worker cannot fetch an issuer's keys, or NULL if it can. The portal is not
 * considered. */
const char *jwks_error(const struct apim *m);

#endif
