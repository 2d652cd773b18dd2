/* Describes a request in nginx's own error messages. */
#ifndef GATEWAY_NGINX_TELEMETRY_ERROR_LOG_H
#define GATEWAY_NGINX_TELEMETRY_ERROR_LOG_H

#include "gateway/nginx/context.h"

u_char *error_log_describe(ngx_log_t *log, u_char *buf, size_t n); /* for ngx_log_t.handler */

/* Installs that handler again, because nginx restores its own whenever a client reuses a
 * connection. It runs in the first phase of each request. */
ngx_int_t error_log_on_request(ngx_http_request_t *r);

#endif
