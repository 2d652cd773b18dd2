/* Searches a request's body for _method if the verdict asks for that (core/override/search.h). A
 * body that has been read is searched at once. Any other is searched as nginx reads it, so the
 * backend gets nothing from the refused piece on. */
#ifndef GATEWAY_NGINX_BODY_OVERRIDE_SEARCH_H
#define GATEWAY_NGINX_BODY_OVERRIDE_SEARCH_H

#include "gateway/nginx/context.h"

void override_search_init(void);

/* A step of request.c. It follows the hooks, which may change the body and its type, and precedes
 * the steps that hold a body. */
ngx_int_t override_search_begin(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

#endif
