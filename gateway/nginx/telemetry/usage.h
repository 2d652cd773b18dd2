/* Reports who called which operation to gateway-usage, over a datagram socket. Sending never
 * blocks: requests that cannot be reported are counted, and the next datagram carries that
 * count. */
#ifndef GATEWAY_NGINX_TELEMETRY_USAGE_H
#define GATEWAY_NGINX_TELEMETRY_USAGE_H

#include "gateway/nginx/context.h"

bool usage_configure(ngx_conf_t *cf, struct apim *m);

/* Reports a finished request. */
void usage_tell(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx, ngx_uint_t status,
	uint64_t ms);
void usage_stop(struct apim *m);
/* Returns the counts, or NULL if usage is not published. */
const struct usage_counts *usage_counts_of(const struct apim *m);

#endif
