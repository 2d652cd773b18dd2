/* Describes a request in nginx's own error messages. */
#ifndef GATEWAY_NGINX_TELEMETRY_ERROR_LOG_H
#define GATEWAY_NGINX_TELEMETRY_ERROR_LOG_H

#include "gateway/nginx/context.h"

u_char *error_log_describe(ngx_log_t *log, u_char *buf, size_t n); /* for ngx_log_t.handler */

#endif
