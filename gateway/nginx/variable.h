/* What nginx.conf asks the module for: where proxy_pass goes, and what it says there. All are empty
 * before a decision. */
#ifndef GATEWAY_NGINX_VARIABLE_H
#define GATEWAY_NGINX_VARIABLE_H

#include "gateway/nginx/context.h"

ngx_int_t variable_init(ngx_conf_t *cf);

#endif
