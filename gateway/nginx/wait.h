/* The module's side of gateway/core/wait.h. wait.c has a row for each kind. */
#ifndef GATEWAY_NGINX_WAIT_H
#define GATEWAY_NGINX_WAIT_H

#include "gateway/nginx/context.h"

/* For core_request.poll. */
bool wait_poll(void *request, struct wait *w);

/* After VERDICT_WAIT. Returns what a step of request.c returns. The step is repeated when the
 * result is there. */
ngx_int_t wait_begin(struct ctx *ctx, const struct wait *w);

#endif
