#include "gateway/nginx/proxy/grpc.h"

#include <strings.h>

#include "gateway/core/fault.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"

bool grpc_is_call(ngx_http_request_t *r)
{
	static const char type[] = "application/grpc";
	const size_t n = sizeof(type) - 1;
	const ngx_table_elt_t *h = r->headers_in.content_type;

	return r->stream && r->method == NGX_HTTP_POST && h && h->value.len >= n &&
	       strncasecmp((const char *)h->value.data, type, n) == 0 &&
	       (h->value.len == n || h->value.data[n] == '+' || h->value.data[n] == ';');
}

/* grpc-timeout is up to eight digits and a unit. */
bool grpc_deadline_has_passed(ngx_http_request_t *r)
{
	static const char units[] = { 'n', 'u', 'm', 'S', 'M', 'H' };
	static const double unit_ms[] = { 1e-6, 1e-3, 1, 1e3, 6e4, 3.6e6 };
	const ngx_time_t *now = ngx_timeofday();
	const double elapsed_ms = (double)(now->sec - r->start_sec) * 1000 + (double)now->msec -
				  (double)r->start_msec;
	struct span timeout;
	const char *unit;
	ngx_int_t count;
	size_t n;

	if (!header_find(r, "grpc-timeout", &timeout, &n) || timeout.n < 2)
		return false;
	unit = memchr(units, timeout.at[timeout.n - 1], sizeof(units));
	count = ngx_atoi(span_to_ngx(timeout).data, timeout.n - 1);
	/* nginx's clock counts whole milliseconds. */
	return unit && count >= 0 && (double)count * unit_ms[unit - units] <= elapsed_ms + 1;
}

ngx_int_t grpc_forward(ngx_http_request_t *r)
{
	static ngx_str_t location = ngx_string("@grpc");

	return ngx_http_named_location(r, &location);
}

/* https://github.com/grpc/grpc/blob/master/doc/statuscodes.md */
static const char *grpc_status(ngx_uint_t status, enum refusal_id refusal)
{
	if (refusals[refusal].code == refusals[REFUSAL_BACKEND_FAILED].code)
		return "14"; /* UNAVAILABLE */
	if (refusal == REFUSAL_BACKEND_TIMEOUT)
		return "4"; /* DEADLINE_EXCEEDED */
	switch (status) {
	case NGX_HTTP_OK:
		return "0";
	case NGX_HTTP_UNAUTHORIZED:
		return "16"; /* UNAUTHENTICATED */
	case NGX_HTTP_FORBIDDEN:
		return "7"; /* PERMISSION_DENIED */
	case NGX_HTTP_NOT_FOUND:
		return "12"; /* UNIMPLEMENTED */
	case NGX_HTTP_TOO_MANY_REQUESTS:
		return "8"; /* RESOURCE_EXHAUSTED */
	case NGX_HTTP_SERVICE_UNAVAILABLE:
		return "14";
	default:
		return "2"; /* UNKNOWN */
	}
}

static const char *message_of(const struct ctx *ctx)
{
	const struct fault *f = fault_find(ctx->fault);

	if (f && f->code != refusals[ctx->refusal].status)
		return f->message;
	return ctx->reason ? ctx->reason : "";
}

/* "Trailers-Only": one block of headers, with grpc-status in it, and no body. */
ngx_int_t grpc_answer(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!ctx->is_grpc || (r->upstream && !ctx->is_page))
		return NGX_OK;
	if (!response_header_push(
		    r, "grpc-status", span_of(grpc_status(r->headers_out.status, ctx->refusal))) ||
		!response_header_push(r, "grpc-message", span_of(message_of(ctx))))
		return NGX_ERROR;
	r->headers_out.status = NGX_HTTP_OK;
	r->headers_out.status_line.len = 0;
	r->err_status = 0;
	response_set_type(r, span_of("application/grpc"));
	ngx_http_clear_content_length(r);
	r->header_only = 1;
	return NGX_OK;
}
