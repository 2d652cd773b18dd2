/* The steps of a request in the access phase. request.c lists them. */
#ifndef GATEWAY_NGINX_REQUEST_H
#define GATEWAY_NGINX_REQUEST_H

#include "gateway/nginx/apim.h"

ngx_int_t request_access(ngx_http_request_t *r); /* the phase handler */

/* Returns the client's X-Request-ID if it is harmless, and otherwise 32 random digits. */
struct span request_id(ngx_http_request_t *r, struct arena *a);

#endif
