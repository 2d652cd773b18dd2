/* Introspects opaque tokens at key managers. Concurrent requests with the same question share one
 * call, and each is decided again when the response arrives. */
#ifndef GATEWAY_NGINX_AUTH_INTROSPECT_H
#define GATEWAY_NGINX_AUTH_INTROSPECT_H

#include "gateway/nginx/context.h"

/* These implement WAIT_INTROSPECTION. */
bool introspect_poll(struct ctx *ctx, struct wait *w);
ngx_int_t introspect_wait(struct ctx *ctx, const struct wait *w);

bool introspect_load(struct apim *m, struct err *err);

#endif
