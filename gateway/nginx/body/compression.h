/* Which responses nginx's gzip filter may compress.
 *
 * The launcher turns the filter on if any API asks for it. The filter runs after ours, so hooks,
 * validation and the cache see plain bodies. It reads Accept-Encoding itself. */
#ifndef GATEWAY_NGINX_BODY_COMPRESSION_H
#define GATEWAY_NGINX_BODY_COMPRESSION_H

#include "gateway/nginx/context.h"

/* A step of response.c. It adds Vary, or disables gzip for this response. */
ngx_int_t compression_choose(ngx_http_request_t *r, struct ctx *ctx);

/* Converts the ETags of compressed responses in If-Match and If-None-Match back to the
 * backend's. */
void compression_restore_etags(ngx_http_request_t *r, struct ctx *ctx);

#endif
