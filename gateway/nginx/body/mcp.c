/* Serves an MCP tool call as an ordinary request. The request is rewritten in place into that of
 * the tool's operation. Two nginx output filters then buffer the response, and convert it into a
 * JSON-RPC result. */
#include "gateway/nginx/body/mcp.h"

#include "gateway/core/mcp/result.h"
#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/failure.h"

/* An operation's response, buffered until it is converted to an MCP tool result. */
struct result {
	struct mcp_outcome outcome;
	struct body_buffer body;
	bool is_sent;
};

static ngx_http_output_header_filter_pt next_header;
static ngx_http_output_body_filter_pt next_body;

/* ---- the request ---- */

static bool header_is_kept(const void *call, ngx_table_elt_t *h)
{
	return !mcp_call_drops_header(call, span_of_ngx(&h->key));
}

/* Appends the tool's cookies to the Cookie header, of which backends expect only one. The client's
 * cookies come first, and may have an API key. */
static bool cookies_add(ngx_http_request_t *r, struct ctx *ctx, struct span cookies)
{
	header_foreach (h, &r->headers_in.headers)
		if (header_is(h, "cookie")) {
			h->value = span_to_ngx(span_of(arena_printf(ctx->arena, "%.*s; %.*s",
				(int)h->value.len, h->value.data, (int)cookies.n, cookies.at)));
			return true;
		}
	return header_push(&r->headers_in.headers, "Cookie", cookies);
}

/* Rewrites the MCP request in place into the HTTP request of the tool's operation. */
static bool request_replace(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct mcp_call *call = &ctx->mcp->call;
	const enum method method = ctx->mcp->tool->operation->method;

	if (!headers_filter(r, header_is_kept, call) || !body_change(r, ctx, call->body))
		return false;
	for (size_t i = 0; i < call->n_headers; i++)
		if (!header_push(&r->headers_in.headers, call->headers[i].name,
			    span_of(call->headers[i].value)))
			return false;
	compat_request_line_set(r, method, call->target);
	/* A length of -1 means that the request has no body, rather than an empty one. */
	if (call->body.n == 0 && (method == METHOD_GET || method == METHOD_DELETE))
		r->headers_in.content_length_n = -1;
	return call->cookies.n == 0 || cookies_add(r, ctx, call->cookies);
}

/* The gateway's own response counts against the memory budget, because a list of tools is large and
 * a client may read it slowly. */
bool mcp_verdict_apply(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct verdict *v = &ctx->verdict;

	if (v->kind == VERDICT_TOOL_CALL)
		return request_replace(r, ctx);
	if (v->kind == VERDICT_ANSWER && !v->refusal)
		return body_hold(ctx, v->body.n);
	return true;
}

/* ---- the response ---- */

static struct result *result_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_MCP];
}

/* Removes the operation's headers that the client would wrongly apply to the MCP response. Location
 * and Retry-After are copied into the outcome. */
static void headers_take(ngx_http_request_t *r, struct mcp_outcome *o)
{
	static const char names[] =
		"accept-ranges,age,cache-control,etag,expires,last-modified,location,refresh,set-cookie";

	header_foreach (h, &r->headers_out.headers) {
		const struct span name = span_of_ngx(&h->key);

		/* nginx marks a removed header with the hash 0. */
		if (h->hash != 0 && header_is(h, "location"))
			o->location = span_of_ngx(&h->value);
		if (h->hash != 0 && header_is(h, "retry-after"))
			o->retry_after = span_of_ngx(&h->value);
		/* WWW-Authenticate is kept only in the gateway's own refusals. A backend's
		 * challenge would make the client sign in again. */
		if ((span_starts_nocase(name, "content-") &&
			    !span_starts_nocase(name, "content-security-")) ||
			span_starts_nocase(name, "mcp-") ||
			(!o->refusal && header_is(h, "www-authenticate")) ||
			header_name_is_listed(name, span_of(names)))
			response_header_remove(&r->headers_out, h);
	}
	r->headers_out.content_encoding = NULL;
	r->headers_out.content_length = NULL;
	r->allow_ranges = 0;
}

static ngx_int_t result_send(ngx_http_request_t *r, struct ctx *ctx, enum mcp_body state)
{
	struct result *s = result_of(ctx);
	struct span text;

	s->is_sent = true;
	s->outcome.state = state;
	s->outcome.body =
		s->body.n > 0 ? (struct span){ (const char *)s->body.at, s->body.n } : span_of("");
	headers_take(r, &s->outcome);
	/* That has removed all cookies, but a renewed sign-in belongs to the client. */
	if (authorization_add_cookies(r, ctx) != NGX_OK)
		return NGX_ERROR;
	ctx->operation_status = (ngx_uint_t)s->outcome.status;
	r->headers_out.status =
		(ngx_uint_t)mcp_result_of_outcome(ctx->arena, ctx->mcp, &s->outcome, &text);
	r->headers_out.status_line.len = 0;
	r->headers_out.content_length_n = (off_t)text.n;
	response_set_type(r, span_of("application/json"));
	/* Close the connection, or the client's next request would wait for the rest of the
	 * backend's response. */
	if (state != MCP_BODY_COMPLETE)
		r->keepalive = 0;
	return response_send_body(r, next_header(r), text, next_body);
}

/* Sends an error result if the backend fails in the middle of its body. nginx believes that the
 * header was sent, and would only close the connection. */
static void on_upstream_end(ngx_http_request_t *r, ngx_int_t rc)
{
	struct ctx *ctx = ctx_get(r);

	if (!result_of(ctx)->is_sent && (rc == NGX_ERROR || rc >= NGX_HTTP_INTERNAL_SERVER_ERROR) &&
		!r->connection->error) {
		ctx->reason = refusals[REFUSAL_BACKEND_FAILED].reason;
		ctx->is_broken_off = true;
		failure_record(ctx);
		ctx->verdict.detail = ctx->failure.detail;
		(void)result_send(r, ctx, MCP_BODY_BROKEN);
	}
}

/* Holds back the response header of a tool call or a refused message, until the body can be
 * converted to a JSON-RPC response. */
static ngx_int_t mcp_header_filter(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);
	struct result *s;

	if (!ctx || !ctx->mcp || (!ctx->mcp->tool && !ctx->refusal) || r->method == NGX_HTTP_HEAD)
		return next_header(r);
	s = ctx_state(ctx, FEATURE_MCP, sizeof(*s), NULL);
	if (s->is_sent)
		return NGX_ERROR;
	s->body.n = 0; /* an error response may replace one that was partly buffered */
	s->outcome = (struct mcp_outcome){ .status = (int)r->headers_out.status,
		.refusal = ctx->refusal,
		.violations = &ctx->verdict.violations,
		.type = span_of_ngx(&r->headers_out.content_type) };
	r->filter_need_in_memory = 1;
	/* The operation's response has no body, as with status 204, but the MCP response needs one.
	 */
	if (r->header_only) {
		r->header_only = 0;
		return result_send(r, ctx, MCP_BODY_COMPLETE);
	}
	if (span_starts_nocase(s->outcome.type, "text/event-stream"))
		return result_send(r, ctx, MCP_BODY_STREAM);
	if (r->upstream)
		compat_upstream_on_end(r, on_upstream_end);
	return NGX_OK;
}

/* Marks the buffers as consumed, and abandons a backend's response that cannot be used. */
static void chain_drop(ngx_http_request_t *r, const struct result *s, ngx_chain_t *in)
{
	if (in && r->upstream && s->outcome.state != MCP_BODY_COMPLETE)
		compat_upstream_abandon(r);
	for (; in; in = in->next) {
		in->buf->pos = in->buf->last;
		in->buf->file_pos = in->buf->file_last;
	}
}

static ngx_int_t mcp_body_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	struct ctx *ctx = ctx_get(r);
	struct result *s = ctx ? result_of(ctx) : NULL;
	bool is_last = false;
	ngx_uint_t status;
	ngx_int_t rc = NGX_OK;

	if (!s)
		return next_body(r, in);
	for (const ngx_chain_t *c = in; c; c = c->next)
		is_last = is_last || c->buf->last_buf;
	if (s->is_sent)
		rc = next_body(r, NULL); /* only flush the result */
	else if (!body_take(ctx, &s->body, in, ctx->mcp->api->mcp->max_result_bytes, &status))
		rc = result_send(r, ctx,
			status == NGX_HTTP_SERVICE_UNAVAILABLE ? MCP_BODY_NO_MEMORY
							       : MCP_BODY_TOO_LARGE);
	else if (is_last)
		rc = result_send(r, ctx, MCP_BODY_COMPLETE);
	chain_drop(r, s, in);
	return rc;
}

void mcp_init(void)
{
	next_header = ngx_http_top_header_filter;
	ngx_http_top_header_filter = mcp_header_filter;
	next_body = ngx_http_top_body_filter;
	ngx_http_top_body_filter = mcp_body_filter;
}
