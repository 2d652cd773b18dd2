#include "gateway/nginx/proxy/grpc.h"

#include <strings.h>

#include "gateway/core/fault.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"

/* https://github.com/grpc/grpc/blob/master/doc/statuscodes.md */
enum {
	GRPC_OK = 0,
	GRPC_CANCELLED = 1,
	GRPC_UNKNOWN = 2,
	GRPC_DEADLINE_EXCEEDED = 4,
	GRPC_PERMISSION_DENIED = 7,
	GRPC_RESOURCE_EXHAUSTED = 8,
	GRPC_UNIMPLEMENTED = 12,
	GRPC_UNAVAILABLE = 14,
	GRPC_UNAUTHENTICATED = 16,
};

/* By gRPC's status, as in google/rpc/code.proto. */
static const uint16_t http_statuses[] = { 200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409,
	400, 501, 500, 503, 500, 401 };

static bool type_is_grpc(const ngx_table_elt_t *h)
{
	static const char type[] = "application/grpc";
	const size_t n = sizeof(type) - 1;

	return h && h->value.len >= n && strncasecmp((const char *)h->value.data, type, n) == 0 &&
	       (h->value.len == n || h->value.data[n] == '+' || h->value.data[n] == ';');
}

bool grpc_is_call(ngx_http_request_t *r)
{
	return r->stream && r->method == NGX_HTTP_POST && type_is_grpc(r->headers_in.content_type);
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

static int own_code(ngx_uint_t status, enum refusal_id refusal)
{
	if (refusals[refusal].code == refusals[REFUSAL_BACKEND_FAILED].code)
		return GRPC_UNAVAILABLE;
	if (refusal == REFUSAL_BACKEND_TIMEOUT)
		return GRPC_DEADLINE_EXCEEDED;
	switch (status) {
	case NGX_HTTP_OK:
		return GRPC_OK;
	case NGX_HTTP_UNAUTHORIZED:
		return GRPC_UNAUTHENTICATED;
	case NGX_HTTP_FORBIDDEN:
		return GRPC_PERMISSION_DENIED;
	case NGX_HTTP_NOT_FOUND:
		return GRPC_UNIMPLEMENTED;
	case NGX_HTTP_TOO_MANY_REQUESTS:
		return GRPC_RESOURCE_EXHAUSTED;
	case NGX_HTTP_SERVICE_UNAVAILABLE:
		return GRPC_UNAVAILABLE;
	default:
		return GRPC_UNKNOWN;
	}
}

static int code_find(const ngx_list_t *headers)
{
	header_foreach (h, headers)
		if (header_is(h, "grpc-status")) {
			const ngx_int_t code = ngx_atoi(h->value.data, h->value.len);

			return (size_t)code < ARRAY_LEN(http_statuses) ? (int)code : GRPC_UNKNOWN;
		}
	return -1;
}

int grpc_code(const struct ctx *ctx)
{
	const ngx_http_request_t *r = ctx->request;
	const ngx_http_upstream_t *u = r->upstream;
	int code;

	if (ctx->operation_status)
		return own_code(ctx->operation_status, ctx->refusal);
	if (!u || u->headers_in.status_n != NGX_HTTP_OK)
		return -1;
	code = code_find(&u->headers_in.trailers);
	if (code < 0)
		code = code_find(&u->headers_in.headers);
	if (code >= 0)
		return code;
	/* Any caller can claim gRPC, but must not turn an ordinary response into a failure. */
	if (!type_is_grpc(u->headers_in.content_type))
		return -1;
	return r->connection->error || r->connection->timedout ? GRPC_CANCELLED : GRPC_UNKNOWN;
}

ngx_uint_t grpc_http_status(const struct ctx *ctx, ngx_uint_t otherwise)
{
	const int code = grpc_code(ctx);

	return code < 0 ? otherwise : http_statuses[code];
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
	ctx->operation_status = r->headers_out.status;
	if (!response_header_push(
		    r, "grpc-status", span_of(arena_printf(ctx->arena, "%d", grpc_code(ctx)))) ||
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
