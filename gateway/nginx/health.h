/* Serves /health on every listener. */
#ifndef GATEWAY_NGINX_HEALTH_H
#define GATEWAY_NGINX_HEALTH_H

#include "gateway/nginx/apim.h"

ngx_int_t health_handler(ngx_http_request_t *r); /* a content handler */

#endif
