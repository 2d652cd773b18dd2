/* Serves /metrics in Prometheus' text format.
 *
 * In a shared gateway, the series of an API have the label `member`. With the query "api=NAME", the
 * response has only the series of the pod and of that member, without the label, so it equals a
 * dedicated gateway's.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_EXPOSITION_H
#define GATEWAY_NGINX_TELEMETRY_EXPOSITION_H

#include "gateway/nginx/apim.h"

ngx_int_t metrics_handler(ngx_http_request_t *r);

#endif
