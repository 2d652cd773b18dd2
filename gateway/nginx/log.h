/* The access log: one JSON object per request on standard output, valid whatever bytes the request
 * contains.
 *
 * The path is logged without its query, and tokens and headers are never logged. Lines are buffered
 * briefly (flush.h) and written at most PIPE_BUF bytes at a time, so that the lines of several
 * workers never mix. If the pipe is full, lines are dropped and counted, so that requests are not
 * blocked.
 */
#ifndef GATEWAY_NGINX_LOG_H
#define GATEWAY_NGINX_LOG_H

#include "gateway/nginx/context.h"

/* Formats the title and version of each API once, for all of its lines. */
bool log_load(struct apim *m, struct err *err);

ngx_int_t log_request(ngx_http_request_t *r);

/* Logs the requests that are still open when a worker exits at once, because nginx does not. */
void log_open_requests(struct apim *root);

void log_stop(struct apim *m);
void log_open(void); /* makes writes to a pipe non-blocking; call it before workers start */

#endif
