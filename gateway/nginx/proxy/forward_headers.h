/* The headers that a backend gets. */
#ifndef GATEWAY_NGINX_PROXY_FORWARD_HEADERS_H
#define GATEWAY_NGINX_PROXY_FORWARD_HEADERS_H

#include "gateway/nginx/context.h"

/* Prepares the request's headers for the backend. Removes credentials and reserved headers such as
 * X-JWT-Assertion, and adds the gateway's own. */
bool headers_strip(ngx_http_request_t *r, const struct apim *m, const struct ctx *ctx);

#endif
