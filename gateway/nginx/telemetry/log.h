/* The access log: one JSON object per request on standard output, whatever the request's bytes
 * were.
 *
 * The path is logged without its query; tokens and headers never are. Lines are gathered and
 * written together, at most PIPE_BUF bytes at a time, so that the lines of several workers never
 * mix; none waits longer than flush.c lets it. Lines that a full pipe does not take are lost and
 * counted: requests go on.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_LOG_H
#define GATEWAY_NGINX_TELEMETRY_LOG_H

#include "gateway/nginx/context.h"

ngx_int_t log_request(ngx_http_request_t *r);
void log_stop(struct apim *m);
void log_open(void); /* before workers start: no write to a full pipe waits */

#endif
