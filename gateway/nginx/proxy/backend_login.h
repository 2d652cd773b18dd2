/* Sends each backend the secret headers that are meant for it (gateway/core/contract/login.h).
 *
 * The backend is chosen last, and may change with each attempt. Until then, the request has a
 * placeholder for each such header, which the authorization service or a hook may replace or remove
 * like any other header. The functions that return bool fail only if memory is short. */
#ifndef GATEWAY_NGINX_PROXY_BACKEND_LOGIN_H
#define GATEWAY_NGINX_PROXY_BACKEND_LOGIN_H

#include "gateway/nginx/context.h"

/* Adds a placeholder for each header that any backend of the endpoint gets. It replaces the headers
 * of that name from the client or from header rules. */
bool backend_login_reserve(ngx_http_request_t *r, const struct contract_endpoint *e);

/* Returns the names of the placeholders that the request still has. */
struct vec backend_login_names(const struct ctx *ctx);

/* Gives the headers of these names their values for ctx->target, and removes those that it does not
 * get. */
bool backend_login_set(const struct ctx *ctx, const struct vec *names);

#endif
