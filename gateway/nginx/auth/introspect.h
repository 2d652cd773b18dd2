/* Asks key managers about opaque tokens. Requests with the same question wait for one answer; when
 * it is there each is decided again. */
#ifndef GATEWAY_NGINX_AUTH_INTROSPECT_H
#define GATEWAY_NGINX_AUTH_INTROSPECT_H

#include "gateway/nginx/context.h"

/* WAIT_INTROSPECTION. */
bool introspect_poll(struct ctx *ctx, struct wait *w);
ngx_int_t introspect_wait(struct ctx *ctx, const struct wait *w);

bool introspect_load(struct apim *m, struct err *err);

#endif
