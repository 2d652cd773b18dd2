/* Asks the API's authorization service about a request. No result is cached. */
#ifndef GATEWAY_NGINX_AUTH_AUTHORIZATION_H
#define GATEWAY_NGINX_AUTH_AUTHORIZATION_H

#include "gateway/nginx/context.h"

bool authorization_load(struct apim *m, struct err *err);

/* These implement WAIT_AUTHORIZATION. */
bool authorization_poll(struct ctx *ctx, struct wait *w);
ngx_int_t authorization_wait(struct ctx *ctx, const struct wait *w);

/* Applies the headers of verdict.authorization to the request. Returns false if out of memory. */
bool authorization_set_headers(struct ctx *ctx);

/* Adds the cookies that the service has set to the response. Returns NGX_OK, or NGX_ERROR if out of
 * memory. */
ngx_int_t authorization_add_cookies(ngx_http_request_t *r, struct ctx *ctx);

#endif
