/* Who used which operation, told to gateway-usage over a socket of datagrams. Nothing waits: what
 * cannot be sent is counted, and the next datagram says how many requests are missing. */
#ifndef GATEWAY_NGINX_TELEMETRY_USAGE_H
#define GATEWAY_NGINX_TELEMETRY_USAGE_H

#include "gateway/nginx/context.h"

bool usage_configure(ngx_conf_t *cf, struct apim *m);

/* A request has ended. */
void usage_tell(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx, ngx_uint_t status,
	uint64_t ms);
void usage_stop(struct apim *m);
const struct usage_counts *usage_counts_of(const struct apim *m); /* NULL: usage is not published */

#endif
