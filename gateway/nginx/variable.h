/* The $apim_* variables that nginx.conf uses to forward a request, such as the Host of its backend
 * and its cache key. They are all empty until the request has been decided. */
#ifndef GATEWAY_NGINX_VARIABLE_H
#define GATEWAY_NGINX_VARIABLE_H

#include "gateway/nginx/context.h"

ngx_int_t variable_init(ngx_conf_t *cf);

/* Gives $proxy_add_x_forwarded_for this value, instead of the list that nginx would build. */
void variable_set_forwarded_for(ngx_http_request_t *r, struct span value);

#endif
