#include "gateway/nginx/proxy/response_buffer.h"

#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/failure.h"

enum buffer_state {
	BUFFER_PASSES,
	BUFFER_COPIED, /* it passes, too */
	BUFFER_HELD,   /* until the response is complete */
	BUFFER_CLOSED, /* it is being validated, or it or a fault was sent */
};

struct buffer {
	enum buffer_state state;
	struct body_buffer body;
	size_t max_bytes;
	size_t passed_bytes;	      /* of a response that is copied */
	struct validation validation; /* check.schema NULL: the body is not validated */
	ngx_int_t (*release)(ngx_http_request_t *r, struct ctx *ctx, struct span body);
};

/* A copied response of unknown length has this violation until it ends. */
static const struct violations unfinished = {
	&(struct violation){ "", "end", "did not end, so enforce would not deliver it" }, 1,
	&(struct violation_cause){ 0 }
};

static struct buffer *buffer_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_RESPONSE_BUFFER];
}

/* ---- which responses ---- */

static struct span coding_of(const ngx_http_request_t *r)
{
	const ngx_table_elt_t *h = r->headers_out.content_encoding;

	return h && h->hash != 0 ? span_of_ngx(&h->value) : span_of("");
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

/* False: the response is not validated. */
static bool validation_prepare(ngx_http_request_t *r, struct ctx *ctx)
{
	struct validation *v = &buffer_of(ctx)->validation;

	if (ctx->verdict.operation->n_answers == 0 || r->headers_out.content_type.len == 0 ||
		sight_of(r, ctx) == HOOK_SEES_NONE)
		return false;
	v->ctx = ctx;
	v->check = body_response_check(apim_of(r)->contract, &ctx->verdict,
		(unsigned int)r->headers_out.status, span_of_ngx(&r->headers_out.content_type));
	v->check.coding = body_coding_of(coding_of(r));
	return v->check.schema != NULL;
}

/* ---- sending ---- */

/* Nothing of the backend's answer is left. */
static ngx_int_t send_fault(ngx_http_request_t *r, struct ctx *ctx, struct verdict *fault)
{
	buffer_of(ctx)->state = BUFFER_CLOSED;
	ngx_http_clean_header(r);
	return response_set(r, ctx, fault) ? buffer_of(ctx)->release(r, ctx, fault->body)
					   : NGX_ERROR;
}

static ngx_int_t refuse(ngx_http_request_t *r, struct ctx *ctx, const struct violations *list)
{
	struct verdict fault = { 0 };

	ctx->response_violations = *list;
	fault_describe(
		ctx->arena, REFUSAL_RESPONSE_INVALID, violations_text(ctx->arena, list), &fault);
	return send_fault(r, ctx, &fault);
}

ngx_int_t response_buffer_refuse(ngx_http_request_t *r, struct ctx *ctx, enum refusal_id refusal)
{
	struct verdict fault = { 0 };

	fault_set(ctx->arena, refusal, &fault);
	return send_fault(r, ctx, &fault);
}

/* ---- holding ---- */

bool response_buffer_is_holding(const struct ctx *ctx)
{
	return buffer_of(ctx) && buffer_of(ctx)->state == BUFFER_HELD;
}

/* nginx closes the connection whatever happens here, so the answer goes out now. */
static void send_backend_failure(ngx_http_request_t *r, struct ctx *ctx)
{
	struct verdict fault = { 0 };

	r->keepalive = 0;
	failure_record(ctx);
	ctx->verdict.detail = ctx->failure.detail;
	fault_describe(ctx->arena, REFUSAL_BACKEND_FAILED, ctx->failure.description, &fault);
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
	if (rc == NGX_HTTP_CLIENT_CLOSED_REQUEST)
		ctx->reason = "client left a held response";
	if (rc == NGX_ERROR && !r->connection->error) {
		send_backend_failure(r, ctx);
	} else if (rc >= NGX_HTTP_SPECIAL_RESPONSE) {
		buffer_of(ctx)->state = BUFFER_PASSES;
		ngx_http_clean_header(r);
		compat_upstream_header_unsend(r);
	}
}

/* The cache must not cut a range out of this body, even if a hook or a rule has asked for one. */
static void whole_body_require(ngx_http_request_t *r)
{
	r->filter_need_in_memory = 1;
	r->allow_ranges = 0;
}

static ngx_int_t hold(ngx_http_request_t *r, struct ctx *ctx, size_t most)
{
	whole_body_require(r);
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
	if (!validation_prepare(r, ctx))
		return NGX_OK;
	if (buffer_of(ctx)->validation.check.level != VALIDATION_REPORT)
		return hold(r, ctx, buffer_of(ctx)->validation.check.max_bytes);
	whole_body_require(r);
	buffer_of(ctx)->state = BUFFER_COPIED;
	if (r->headers_out.content_length_n < 0)
		ctx->response_violations = unfinished;
	return NGX_OK;
}

/* ---- validating ---- */

static struct span body_of(const struct buffer *b)
{
	return (struct span){ (const char *)b->body.at, b->body.n };
}

static ngx_int_t validation_conclude(ngx_http_request_t *r, struct ctx *ctx)
{
	struct buffer *b = buffer_of(ctx);

	if (b->validation.result.refusal)
		return refuse(r, ctx, &b->validation.result.violations);
	ctx->response_violations = b->validation.result.violations;
	return b->state == BUFFER_CLOSED ? b->release(r, ctx, body_of(b)) : NGX_OK;
}

static void validation_resume(void *arg)
{
	struct ctx *ctx = arg;
	ngx_http_request_t *r = ctx->request;
	ngx_connection_t *c = r->connection;
	const bool was_held = buffer_of(ctx)->state == BUFFER_CLOSED;
	ngx_int_t rc;

	ngx_http_set_log_request(c->log, r);
	rc = validation_conclude(r, ctx);
	ngx_http_finalize_request(r, was_held ? rc : NGX_DONE);
	ngx_http_run_posted_requests(c);
}

/* The upstream finalizes the request next. A reference keeps it until the thread has finished. */
static ngx_int_t validate(ngx_http_request_t *r, struct ctx *ctx)
{
	struct validation *v = &buffer_of(ctx)->validation;

	v->body = body_of(buffer_of(ctx));
	v->block = buffer_of(ctx)->body.block;
	v->resume = validation_resume;
	if (validation_run(v))
		return validation_conclude(r, ctx);
	r->main->count++;
	return NGX_OK;
}

/* ---- bodies ---- */

static ngx_int_t held_finish(ngx_http_request_t *r, struct ctx *ctx)
{
	struct buffer *b = buffer_of(ctx);
	enum refusal_id refusal;

	b->state = BUFFER_CLOSED;
	if (b->validation.check.schema)
		return validate(r, ctx);
	if (coding_of(r).n > 0)
		return response_buffer_refuse(r, ctx, REFUSAL_HOOK_RESPONSE_CODED);
	refusal = hook_answer(r, apim_of(r), ctx, &b->body, HOOK_SEES_ALL);
	if (refusal)
		return response_buffer_refuse(r, ctx, refusal);
	ngx_http_clear_content_length(r);
	r->headers_out.content_length_n = (off_t)b->body.n;
	return validation_prepare(r, ctx) ? validate(r, ctx) : b->release(r, ctx, body_of(b));
}

static void drop(ngx_chain_t *in)
{
	for (; in; in = in->next)
		in->buf->pos = in->buf->last;
}

static ngx_int_t held_add(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in)
{
	struct buffer *b = buffer_of(ctx);
	struct body_result result;
	bool is_last = false;
	ngx_uint_t status;

	for (ngx_chain_t *c = in; c; c = c->next)
		is_last = is_last || c->buf->last_buf;
	if (body_take(ctx, &b->body, in, b->max_bytes, &status))
		return is_last ? held_finish(r, ctx) : NGX_OK;
	drop(in);
	if (!b->validation.check.schema)
		return response_buffer_refuse(r, ctx, REFUSAL_HOOK_RESPONSE_TOO_LARGE);
	if (status == NGX_HTTP_SERVICE_UNAVAILABLE)
		result = body_result_of(ctx->arena, VALIDATION_ENFORCE, REFUSAL_RESPONSE_INVALID,
			(struct violation){
				"", "limit", "does not fit into the gateway's free memory" });
	else
		result = body_result_too_large(ctx->arena, &b->validation.check, b->max_bytes + 1);
	return refuse(r, ctx, &result.violations);
}

/* If memory is short, the response is not validated. */
static void copy_add(ngx_http_request_t *r, struct ctx *ctx, const ngx_chain_t *in)
{
	struct buffer *b = buffer_of(ctx);
	const struct body_check *check = &b->validation.check;

	for (; in && b->state == BUFFER_COPIED; in = in->next) {
		const struct span piece = { (const char *)in->buf->pos,
			ngx_buf_in_memory(in->buf) ? (size_t)(in->buf->last - in->buf->pos) : 0 };

		b->passed_bytes += piece.n;
		if (b->passed_bytes > check->max_bytes || b->body.n + piece.n < b->passed_bytes ||
			!body_append(ctx, &b->body, piece))
			body_drop(&b->body);
		if (!in->buf->last_buf)
			continue;
		b->state = BUFFER_PASSES;
		ctx->response_violations = (struct violations){ 0 };
		if (b->passed_bytes > check->max_bytes)
			ctx->response_violations =
				body_result_too_large(ctx->arena, check, b->passed_bytes)
					.violations;
		else if (b->body.n == b->passed_bytes)
			(void)validate(r, ctx);
	}
}

ngx_int_t response_buffer_filter(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in,
	ngx_int_t (*pass)(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in))
{
	if (buffer_of(ctx)->state == BUFFER_HELD)
		return held_add(r, ctx, in);
	if (buffer_of(ctx)->state == BUFFER_CLOSED) {
		drop(in);
		return NGX_OK;
	}
	copy_add(r, ctx, in);
	return pass(r, ctx, in);
}
