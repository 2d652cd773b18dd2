/* Sends spans to a collector: OTLP over HTTP, in JSON, a batch at a time, outside of any request.
 *
 * A worker has two buffers of fixed size: one is sent while the other fills. What finds no room is
 * dropped and counted. A batch that the collector could not take now is sent again later, one that
 * it does not want is dropped. Each worker sends its own. */
#ifndef GATEWAY_NGINX_TELEMETRY_SPANS_H
#define GATEWAY_NGINX_TELEMETRY_SPANS_H

#include "gateway/nginx/context.h"

bool spans_configure(ngx_conf_t *cf, struct apim *m);
const struct trace_settings *spans_settings(const struct apim *m); /* NULL: nothing is traced */
void spans_stop(struct apim *m);

/* JSON of one or two spans, between commas. */
void spans_add(struct apim *m, const char *text, size_t n, unsigned int spans);

#endif
