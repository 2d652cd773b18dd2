/* Gives a request's body of unknown length a Content-Length, unless `bufferRequests` is false. Many
 * backends take a chunked body for an empty one, while others need a stream that starts soon.
 *
 * By default, the body is held in memory. If it does not end in time or is too large, the held
 * bytes and the rest are streamed. A shortage of memory only pauses it (pause.h). With
 * `bufferRequests: true`, body.c reads the whole body or refuses it. */
#ifndef GATEWAY_NGINX_BODY_HOLD_H
#define GATEWAY_NGINX_BODY_HOLD_H

#include "gateway/nginx/context.h"

/* A step of request.c. */
ngx_int_t hold_await_length(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* Returns whether the hold has ended before the body, which is therefore sent in chunks. */
bool hold_has_become_stream(const struct ctx *ctx);

#endif
