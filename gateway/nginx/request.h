/* The steps of a request in the access phase. request.c lists them. */
#ifndef GATEWAY_NGINX_REQUEST_H
#define GATEWAY_NGINX_REQUEST_H

#include "gateway/nginx/apim.h"

ngx_int_t request_access(ngx_http_request_t *r); /* the phase handler */

#endif
