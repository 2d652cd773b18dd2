/* Traces of calls: a server span for the request, a client span for its backend.
 *
 * trace.c follows a call and makes its spans, spans.c sends what workers made to a collector. Off
 * unless the environment names one (gateway/core/telemetry/trace.h). Calls that are not recorded
 * have a context all the same, so that all gateways and backends decide alike about a trace.
 */
#ifndef GATEWAY_NGINX_TELEMETRY_TRACE_H
#define GATEWAY_NGINX_TELEMETRY_TRACE_H

#include "gateway/core/telemetry/trace.h"
#include "gateway/nginx/request.h"

/* One call; NULL in ctx when nothing is traced. */
struct trace {
	struct trace_parent server; /* our span of the request, */
	struct trace_parent client; /* and of the backend's part: what it is told */
	unsigned char parent[TRACE_SPAN_BYTES];
	bool has_parent; /* whose trace it is; otherwise a new one */
	char server_text[TRACE_PARENT_CHARS + 1];
	char client_text[TRACE_PARENT_CHARS + 1];
	uint64_t client_start_ns; /* since 1970; 0: no backend was asked */
	uint64_t client_end_ns;
};

/* NULL: nothing is traced. */
struct trace *trace_begin(ngx_http_request_t *r, struct apim *m, struct arena *a);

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
