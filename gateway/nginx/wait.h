/* Performs the asynchronous operations that the core asks for, such as reading a body or fetching
 * keys. gateway/core/wait.h defines them. */
#ifndef GATEWAY_NGINX_WAIT_H
#define GATEWAY_NGINX_WAIT_H

#include "gateway/nginx/context.h"

/* Implements core_request.poll. */
bool wait_poll(void *request, struct wait *w);

/* Starts the wait of a VERDICT_WAIT. A step of request.c returns the result, and is repeated when
 * the wait is over. */
ngx_int_t wait_begin(struct ctx *ctx, const struct wait *w);

#endif
