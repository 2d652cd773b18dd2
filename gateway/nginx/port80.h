/* The I/O of the listener behind port 80, whose decisions are in gateway/core/port80.h. */
#ifndef GATEWAY_NGINX_PORT80_H
#define GATEWAY_NGINX_PORT80_H

#include "gateway/nginx/context.h"

/* Reads the directive `apim_redirect HTTPS_PORT`, and the variable GATEWAY_ACME_SOLVERS. */
char *port80_directive(ngx_conf_t *cf, ngx_command_t *cmd, void *location);

/* These handle WAIT_CHALLENGE: challenge_wait calls the solver, and pauses the request. */
bool challenge_poll(struct ctx *ctx, struct wait *w);
ngx_int_t challenge_wait(struct ctx *ctx, const struct wait *w);

#endif
