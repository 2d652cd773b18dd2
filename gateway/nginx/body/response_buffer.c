#include "gateway/nginx/body/response_buffer.h"

#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/send.h"

enum buffer_state {
	BUFFER_PASSES,
	BUFFER_HELD, /* until the response is complete */
	BUFFER_SENT,
	BUFFER_REFUSED, /* a fault was sent instead */
};

struct buffer {
	enum buffer_state state;
	struct body_buffer body;
	size_t max_bytes;
	const struct contract_schema *schema;
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body);
};

static struct buffer *buffer_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_RESPONSE_BUFFER];
}

bool response_buffer_takes_body(const struct ctx *ctx)
{
	return buffer_of(ctx) && buffer_of(ctx)->state != BUFFER_PASSES;
}

/* ---- which answers ---- */

static bool is_coded(ngx_http_request_t *r)
{
	const ngx_table_elt_t *h = r->headers_out.content_encoding;

	return h && h->hash != 0 && h->value.len > 0;
}

static bool is_stream(const ngx_http_request_t *r, const struct ctx *ctx)
{
	return ctx->is_grpc ||
	       span_starts_nocase(span_of_ngx(&r->headers_out.content_type), "text/event-stream");
}

static enum hook_sight sight_of(const ngx_http_request_t *r, const struct ctx *ctx)
{
	if (is_stream(r, ctx))
		return HOOK_SEES_STREAM;
	return r->header_only || r->method == NGX_HTTP_HEAD ||
			       r->headers_out.status == NGX_HTTP_NO_CONTENT ||
			       r->headers_out.status == NGX_HTTP_NOT_MODIFIED
		       ? HOOK_SEES_NONE
		       : HOOK_SEES_ALL;
}

static const struct contract_schema *schema_for(ngx_http_request_t *r, const struct ctx *ctx)
{
	const ngx_str_t *type = &r->headers_out.content_type;

	if (ctx->verdict.operation->n_answers == 0 || type->len == 0 ||
		sight_of(r, ctx) == HOOK_SEES_NONE)
		return NULL;
	return body_answer_schema(apim_of(r)->contract, ctx->verdict.operation,
		(unsigned int)r->headers_out.status,
		(struct span){ (const char *)type->data, type->len });
}

/* ---- sending ---- */

/* Nothing of the backend's answer is left. */
static ngx_int_t send_fault(ngx_http_request_t *r, struct ctx *ctx, struct verdict *fault)
{
	buffer_of(ctx)->state = BUFFER_REFUSED;
	ngx_http_clean_header(r);
	return response_set(r, ctx, fault) ? buffer_of(ctx)->release(r, ctx, fault->body)
					   : NGX_ERROR;
}

static ngx_int_t refuse(ngx_http_request_t *r, struct ctx *ctx, const char *wrong)
{
	struct verdict fault = { 0 };

	fault_describe(ctx->arena, REFUSAL_RESPONSE_INVALID, wrong, &fault);
	return send_fault(r, ctx, &fault);
}

static ngx_int_t hook_failed(ngx_http_request_t *r, struct ctx *ctx, enum refusal_id refusal)
{
	struct verdict fault = { 0 };

	fault_set(ctx->arena, refusal, &fault);
	return send_fault(r, ctx, &fault);
}

/* ---- holding ---- */

/* nginx closes the connection whatever happens here, so the answer goes out now. */
static void send_backend_failure(ngx_http_request_t *r, struct ctx *ctx)
{
	struct verdict fault = { 0 };

	r->keepalive = 0;
	fault_set(ctx->arena, REFUSAL_BACKEND_FAILED, &fault);
	upstream_count_error(ctx, UPSTREAM_CONNECT);
	(void)send_fault(r, ctx, &fault);
}

/* nginx takes the header for sent, and would cut the connection. It is not: the client gets what it
 * would have got from a backend that says nothing at all. */
static void on_upstream_end(ngx_http_request_t *r, ngx_int_t rc)
{
	struct ctx *ctx = ctx_get(r);

	if (buffer_of(ctx)->state != BUFFER_HELD)
		return;
	if (rc == NGX_ERROR && !r->connection->error) {
		send_backend_failure(r, ctx);
	} else if (rc >= NGX_HTTP_SPECIAL_RESPONSE) {
		buffer_of(ctx)->state = BUFFER_PASSES;
		ngx_http_clean_header(r);
		compat_upstream_header_unsend(r);
	}
}

static ngx_int_t hold(ngx_http_request_t *r, struct ctx *ctx, size_t most)
{
	r->filter_need_in_memory = 1;
	buffer_of(ctx)->state = BUFFER_HELD;
	buffer_of(ctx)->max_bytes = most;
	compat_upstream_on_end(r, on_upstream_end);
	return NGX_DONE;
}

/* Comes back as an error that response.c has the text of; nothing that the backend said is sent. */
static ngx_int_t fail(ngx_http_request_t *r)
{
	ngx_http_clean_header(r);
	return NGX_HTTP_INTERNAL_SERVER_ERROR;
}

ngx_int_t response_buffer_begin(ngx_http_request_t *r, struct ctx *ctx,
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body))
{
	enum hook_sight sight;

	if (!feature_is_on(apim_of(r), FEATURE_HOOKS) && ctx->verdict.operation->n_answers == 0)
		return NGX_OK;
	(void)ctx_state(ctx, FEATURE_RESPONSE_BUFFER, sizeof(struct buffer), NULL);
	buffer_of(ctx)->release = release;
	sight = sight_of(r, ctx);
	buffer_of(ctx)->max_bytes = hook_asks_for_answer(&ctx->verdict);
	if (buffer_of(ctx)->max_bytes > 0 && sight == HOOK_SEES_ALL)
		return hold(r, ctx, buffer_of(ctx)->max_bytes);
	ctx->error = hook_answer(r, apim_of(r), ctx, &buffer_of(ctx)->body, sight);
	if (ctx->error)
		return fail(r);
	if (buffer_of(ctx)->max_bytes > 0 && r->method == NGX_HTTP_HEAD)
		ngx_http_clear_content_length(r); /* what hooks would make of it is not known */
	buffer_of(ctx)->schema = schema_for(r, ctx);
	return buffer_of(ctx)->schema ? hold(r, ctx, BODY_MAX_BYTES) : NGX_OK;
}

static ngx_int_t validate(ngx_http_request_t *r, struct ctx *ctx)
{
	struct span body = { (const char *)buffer_of(ctx)->body.at, buffer_of(ctx)->body.n };
	const struct body_check check = { buffer_of(ctx)->schema,
		ctx->verdict.api->validation.responses, .is_response = true };
	struct body_result result;

	if (is_coded(r))
		return refuse(r, ctx, "body: has a Content-Encoding");
	result = body_validate(ctx->arena, &check, body);
	if (result.is_refused)
		return refuse(r, ctx, violations_text(ctx->arena, &result.violations));
	ctx->response_violations = result.violations;
	buffer_of(ctx)->state = BUFFER_SENT;
	return buffer_of(ctx)->release(r, ctx, body);
}

/* The answer is complete. */
static ngx_int_t finish(ngx_http_request_t *r, struct ctx *ctx)
{
	enum refusal_id refusal;

	if (buffer_of(ctx)->schema)
		return validate(r, ctx);
	if (is_coded(r))
		return hook_failed(r, ctx, REFUSAL_HOOK_RESPONSE_CODED);
	refusal = hook_answer(r, apim_of(r), ctx, &buffer_of(ctx)->body, HOOK_SEES_ALL);
	if (refusal)
		return hook_failed(r, ctx, refusal);
	ngx_http_clear_content_length(r);
	r->headers_out.content_length_n = (off_t)buffer_of(ctx)->body.n;
	buffer_of(ctx)->schema = schema_for(r, ctx);
	if (buffer_of(ctx)->schema)
		return validate(r, ctx);
	buffer_of(ctx)->state = BUFFER_SENT;
	return buffer_of(ctx)->release(r, ctx,
		(struct span){ (const char *)buffer_of(ctx)->body.at, buffer_of(ctx)->body.n });
}

static void drop(ngx_chain_t *in)
{
	for (; in; in = in->next)
		in->buf->pos = in->buf->last;
}

ngx_int_t response_buffer_take(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in)
{
	bool is_last = false;
	ngx_uint_t status;

	for (ngx_chain_t *c = in; c; c = c->next)
		is_last = is_last || c->buf->last_buf;
	if (buffer_of(ctx)->state != BUFFER_HELD) {
		drop(in);
		return NGX_OK; /* all is said */
	}
	if (!body_take(ctx, &buffer_of(ctx)->body, in, buffer_of(ctx)->max_bytes, &status)) {
		drop(in);
		return buffer_of(ctx)->schema
			       ? refuse(r, ctx, "body: is too large to be validated")
			       : hook_failed(r, ctx, REFUSAL_HOOK_RESPONSE_TOO_LARGE);
	}
	return is_last ? finish(r, ctx) : NGX_OK;
}
