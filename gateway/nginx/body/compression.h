/* Which responses nginx's gzip filter may compress.
 *
 * The launcher turns the filter on if any API asks for it. The filter runs after ours, so hooks,
 * validation and the cache see plain bodies. It reads Accept-Encoding itself. */
#ifndef GATEWAY_NGINX_BODY_COMPRESSION_H
#define GATEWAY_NGINX_BODY_COMPRESSION_H

#include "gateway/nginx/context.h"

/* A step of response.c. It adds Vary, or keeps the filter away. */
ngx_int_t compression_choose(ngx_http_request_t *r, struct ctx *ctx);

/* In the request's conditions, the ETags of compressed responses become the backend's again. */
void compression_restore_etags(ngx_http_request_t *r, struct ctx *ctx);

#endif
