/* Traces of calls: a server span for the request, a client span for its backend.
 *
 * trace.c follows a call and makes its spans, spans.c sends what workers made to a collector. Off
 * unless the environment names one (gateway/core/telemetry/trace.h). Calls that are not recorded
 * have a context all the same, so that all gateways and backends decide alike about a trace.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_TRACE_H
#define GATEWAY_NGINX_TELEMETRY_TRACE_H

#include "gateway/core/telemetry/trace.h"
#include "gateway/nginx/context.h"

void trace_begin(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* What the log, and what the backend is told: our spans as traceparent; empty: nothing is traced.
 */
struct span trace_of_log(const struct ctx *ctx);
struct span trace_of_backend(const struct ctx *ctx);

/* The client's header of that lower-case name does not reach the backend. */
bool trace_replaces(const struct ctx *ctx, const char *header, size_t n);

void trace_backend_begins(const struct ctx *ctx);
void trace_backend_ends(const struct ctx *ctx);

/* The request has ended. */
void trace_end(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx, ngx_uint_t status);

#endif
