#include "gateway/nginx/limit/meter.h"

#include "gateway/nginx/compat.h"
#include "gateway/nginx/send.h"

static ngx_http_request_body_filter_pt next_filter;

static struct span buffer_bytes(const ngx_buf_t *b)
{
	if (!ngx_buf_in_memory(b))
		return span_of("");
	return (struct span){ (const char *)b->pos, (size_t)(b->last - b->pos) };
}

/* ---- the request ---- */

ngx_int_t meter_measure_request(
	ngx_http_request_t *r UNUSED, struct apim *m UNUSED, struct ctx *ctx)
{
	struct cost_prompt *prompt;

	if (!meter_scans_body(&ctx->verdict))
		return NGX_OK;
	prompt = ctx_state(ctx, FEATURE_PROMPT, sizeof(*prompt), NULL);
	if (ctx->is_read)
		cost_prompt_feed(prompt, ctx->body);
	return NGX_OK;
}

/* Measures a body that is streamed to the backend. */
static ngx_int_t prompt_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	const struct ctx *ctx = ctx_get(r);
	struct cost_prompt *prompt = ctx ? ctx->features[FEATURE_PROMPT] : NULL;

	for (const ngx_chain_t *c = in; prompt && c; c = c->next)
		cost_prompt_feed(prompt, buffer_bytes(c->buf));
	return next_filter(r, in);
}

void meter_init(void)
{
	next_filter = ngx_http_top_request_body_filter;
	ngx_http_top_request_body_filter = prompt_filter;
}

static int64_t request_bytes(const struct ctx *ctx)
{
	return cost_prompt_bytes(
		ctx->features[FEATURE_PROMPT], ctx->request->headers_in.content_length_n);
}

/* ---- the response ---- */

/* Returns the estimate for a response of which nothing can be read. */
static struct cost request_estimate(const struct ctx *ctx)
{
	return cost_scan_result(&(struct cost_scan){ 0 }, false, request_bytes(ctx));
}

static bool response_is_stream(const ngx_http_request_t *r)
{
	const struct span type = span_of_ngx(&r->headers_out.content_type);

	return span_starts_nocase(type, "text/event-stream") ||
	       span_starts_nocase(type, "application/x-ndjson") ||
	       span_starts_nocase(type, "application/stream+json") ||
	       span_starts_nocase(type, "application/vnd.amazon.eventstream");
}

static struct cost header_cost(const ngx_http_request_t *r, const char *name)
{
	const ngx_table_elt_t *h = response_header(r, name);

	return cost_parse(h ? span_of_ngx(&h->value) : span_of(""));
}

static void scan_begin(ngx_http_request_t *r, struct ctx *ctx)
{
	const ngx_table_elt_t *coding = response_header(r, "content-encoding");
	struct cost_scan *scan;

	if (coding && !span_is_nocase(span_of_ngx(&coding->value), "identity")) {
		ctx->cost = request_estimate(ctx);
		return;
	}
	scan = ctx_state(ctx, FEATURE_METER, sizeof(*scan), NULL);
	scan->is_stream = response_is_stream(r);
	/* Several models of Bedrock's InvokeModel report their tokens only here. */
	scan->header_tokens = header_cost(r, "x-amzn-bedrock-input-token-count").amount +
			      header_cost(r, "x-amzn-bedrock-output-token-count").amount;
	r->filter_need_in_memory = 1;
}

ngx_int_t meter_begin(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct contract_api *api = ctx->verdict.api;

	if (api->cost == COST_NOWHERE || r->cached || r->headers_out.status >= NGX_HTTP_BAD_REQUEST)
		return NGX_OK;
	if (api->cost == COST_IN_HEADER) {
		ctx->cost = header_cost(r, api->cost_header);
		if (ctx->cost.source == COST_MISSING && response_is_stream(r))
			ctx->cost = (struct cost){ COST_ESTIMATED, 1 };
	} else if (meter_scans_body(&ctx->verdict) &&
		   r->headers_out.status != NGX_HTTP_NO_CONTENT) {
		scan_begin(r, ctx);
	}
	return NGX_OK;
}

void meter_feed(struct ctx *ctx, const ngx_chain_t *in)
{
	for (; in; in = in->next)
		cost_scan_feed(ctx->features[FEATURE_METER], buffer_bytes(in->buf));
}

/* Returns whether the call ended while the backend was working on it. */
static bool call_is_abandoned(const ngx_http_request_t *r)
{
	return r->upstream && compat_upstream_has_sent_body(r) &&
	       r->upstream->headers_in.status_n == 0;
}

void meter_end(const ngx_http_request_t *r, struct ctx *ctx)
{
	const struct cost_scan *scan = ctx->features[FEATURE_METER];

	if (ctx->refusal)
		ctx->cost = (struct cost){ COST_FREE, 0 };
	else if (scan)
		ctx->cost = cost_scan_result(scan, ctx->has_whole_body, request_bytes(ctx));
	else if (call_is_abandoned(r) && meter_scans_body(&ctx->verdict))
		ctx->cost = request_estimate(ctx);
	else if (call_is_abandoned(r) && ctx->verdict.api->cost == COST_IN_HEADER)
		ctx->cost = (struct cost){ COST_ESTIMATED, 1 };
}
