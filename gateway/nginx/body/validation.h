/* Validation of request bodies. A large one may take a second, so it runs in a thread beside the
 * worker's event loop. The thread takes one body at a time, and client addresses take turns. */
#ifndef GATEWAY_NGINX_BODY_VALIDATION_H
#define GATEWAY_NGINX_BODY_VALIDATION_H

#include "gateway/nginx/context.h"

bool validation_configure(ngx_conf_t *cf, struct apim *m);

/* WAIT_VALIDATION. A poll starts the validation, and runs a small one in place. */
bool validation_poll(struct ctx *ctx, struct wait *w);

#endif
