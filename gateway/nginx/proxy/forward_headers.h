/* The headers that a backend gets. */
#ifndef GATEWAY_NGINX_PROXY_FORWARD_HEADERS_H
#define GATEWAY_NGINX_PROXY_FORWARD_HEADERS_H

#include "gateway/nginx/context.h"

/* Removes what the backend must not get: credentials, X-JWT-Assertion, what only a gateway may say.
 */
bool headers_strip(ngx_http_request_t *r, const struct apim *m, const struct ctx *ctx);

#endif
