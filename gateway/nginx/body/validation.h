/* Validation of request bodies. A large one may take a second, so it runs in a thread beside the
 * worker's event loop. The thread takes one body at a time, and client addresses take turns. */
#ifndef GATEWAY_NGINX_BODY_VALIDATION_H
#define GATEWAY_NGINX_BODY_VALIDATION_H

#include "gateway/nginx/request.h"

bool validation_setup(ngx_conf_t *cf, struct apim *m);

/* For core_request.validate. */
bool validation_run(void *request, const struct contract_schema *s, const char **ret_wrong);
void validation_release(struct ctx *ctx);

#endif
