/* Sends spans to a collector: OTLP over HTTP, in JSON, a batch at a time, outside of any request.
 *
 * A worker has two buffers of fixed size: one is sent while the other fills. Spans that do not fit
 * are dropped and counted. A batch is resent after a temporary failure, and dropped if the
 * collector rejects it.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_SPANS_H
#define GATEWAY_NGINX_TELEMETRY_SPANS_H

#include "gateway/nginx/context.h"

bool spans_configure(ngx_conf_t *cf, struct apim *m);
const struct trace_settings *spans_settings(const struct apim *m); /* NULL if tracing is off */
void spans_stop(struct apim *m);

/* Queues the JSON of one or two spans, separated by a comma. Their service.name is the member, or
 * the configured one if that is NULL. */
void spans_add(struct apim *m, const char *member, const char *text, size_t n, unsigned int spans);

#endif
