/* Asks key managers about opaque tokens. Requests with the same question wait for one answer; when
 * it is there each is decided again. */
#ifndef GATEWAY_NGINX_AUTH_INTROSPECT_H
#define GATEWAY_NGINX_AUTH_INTROSPECT_H

#include "gateway/nginx/request.h"

/* After VERDICT_ASK: ctx waits for the answer, the request goes on by itself with
 * ctx->introspection. It does not wait if nobody can be asked. */
void introspect(struct apim *m, struct ctx *ctx);
void introspect_stop_all(void);

#endif
