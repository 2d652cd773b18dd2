#include "gateway/nginx/body/response_buffer.h"

#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/response.h"
#include "gateway/schema/schema.h"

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
	ctx->holding = ANSWER_REFUSED;
	ngx_http_clean_header(r);
	return response_set(r, ctx, fault) ? response_release(r, ctx, fault->body) : NGX_ERROR;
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
static void send_last_words(ngx_http_request_t *r, struct ctx *ctx)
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

	ctx->upstream_end(r, rc);
	if (ctx->holding != ANSWER_HELD)
		return;
	if (rc == NGX_ERROR && !r->connection->error) {
		send_last_words(r, ctx);
	} else if (rc >= NGX_HTTP_SPECIAL_RESPONSE) {
		ctx->holding = ANSWER_PASSES;
		ngx_http_clean_header(r);
		r->upstream->header_sent = 0;
	}
}

static ngx_int_t hold(ngx_http_request_t *r, struct ctx *ctx, size_t most)
{
	r->filter_need_in_memory = 1;
	ctx->holding = ANSWER_HELD;
	ctx->most_answer = most;
	ctx->upstream_end = r->upstream->finalize_request;
	r->upstream->finalize_request = on_upstream_end;
	return NGX_DONE;
}

/* Comes back as an error that response.c has the text of; nothing that the backend said is sent. */
static ngx_int_t fail(ngx_http_request_t *r)
{
	ngx_http_clean_header(r);
	return NGX_HTTP_INTERNAL_SERVER_ERROR;
}

ngx_int_t answer_begin(ngx_http_request_t *r, struct ctx *ctx)
{
	enum hook_sight sight;

	if (!apim_of(r)->hooks && ctx->verdict.operation->n_answers == 0)
		return NGX_OK;
	sight = sight_of(r, ctx);
	ctx->most_answer = hook_asks_for_answer(&ctx->verdict);
	if (ctx->most_answer > 0 && sight == HOOK_SEES_ALL)
		return hold(r, ctx, ctx->most_answer);
	ctx->hook_failure = hook_answer(r, apim_of(r), ctx, sight);
	if (ctx->hook_failure)
		return fail(r);
	if (ctx->most_answer > 0 && r->method == NGX_HTTP_HEAD)
		ngx_http_clear_content_length(r); /* what hooks would make of it is not known */
	ctx->schema = schema_for(r, ctx);
	return ctx->schema ? hold(r, ctx, SCHEMA_MAX_BODY) : NGX_OK;
}

static ngx_int_t judge(ngx_http_request_t *r, struct ctx *ctx)
{
	struct span body = { (const char *)ctx->answer.at, ctx->answer.n };
	const char *wrong = is_coded(r) ? "the body has a Content-Encoding, "
					: body_wrong(ctx->arena, ctx->schema, body);

	if (wrong)
		return refuse(r, ctx, wrong);
	ctx->holding = ANSWER_JUDGED;
	return response_release(r, ctx, body);
}

/* The answer is complete. */
static ngx_int_t finish(ngx_http_request_t *r, struct ctx *ctx)
{
	enum refusal_id refusal;

	if (ctx->schema)
		return judge(r, ctx);
	if (is_coded(r))
		return hook_failed(r, ctx, REFUSAL_HOOK_RESPONSE_CODED);
	refusal = hook_answer(r, apim_of(r), ctx, HOOK_SEES_ALL);
	if (refusal)
		return hook_failed(r, ctx, refusal);
	ngx_http_clear_content_length(r);
	r->headers_out.content_length_n = (off_t)ctx->answer.n;
	ctx->schema = schema_for(r, ctx);
	if (ctx->schema)
		return judge(r, ctx);
	ctx->holding = ANSWER_JUDGED;
	return response_release(
		r, ctx, (struct span){ (const char *)ctx->answer.at, ctx->answer.n });
}

static void drop(ngx_chain_t *in)
{
	for (; in; in = in->next)
		in->buf->pos = in->buf->last;
}

ngx_int_t answer_take(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in)
{
	bool is_last = false;
	ngx_uint_t status;

	for (ngx_chain_t *c = in; c; c = c->next)
		is_last = is_last || c->buf->last_buf;
	if (ctx->holding != ANSWER_HELD) {
		drop(in);
		return NGX_OK; /* all is said */
	}
	if (!body_take(ctx, &ctx->answer, in, ctx->most_answer, &status)) {
		drop(in);
		return ctx->schema ? refuse(r, ctx, "the body is too large to be validated, ")
				   : hook_failed(r, ctx, REFUSAL_HOOK_RESPONSE_TOO_LARGE);
	}
	return is_last ? finish(r, ctx) : NGX_OK;
}
