#include "gateway/nginx/body/override_search.h"

#include "gateway/core/http/pair.h"
#include "gateway/core/override/search.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"

#define REMEDY                                                                                     \
	"the body's field _method names a method that is missing, has other guards, or is judged by a service or hook"

struct stream {
	struct override_search *search;
	off_t received_bytes;
};

static ngx_http_request_body_filter_pt next_filter;

static bool buffer_passes(struct stream *s, const ngx_http_request_t *r, const ngx_buf_t *b)
{
	const struct span piece = { (const char *)b->pos, (size_t)(b->last - b->pos) };

	s->received_bytes += (off_t)piece.n;
	/* With HTTP/2, the stream may end later than a body of declared length. */
	return override_search_feed(s->search, piece,
		b->last_buf || s->received_bytes == r->headers_in.content_length_n);
}

static ngx_int_t stream_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	struct ctx *ctx = ctx_get(r);
	struct stream *s = ctx ? ctx->features[FEATURE_OVERRIDE_SEARCH] : NULL;

	for (const ngx_chain_t *c = in; s && c; c = c->next)
		if (!buffer_passes(s, r, c->buf)) {
			ctx->error = REFUSAL_METHOD_OVERRIDE;
			ctx->verdict.detail = REMEDY;
			return refusals[ctx->error].status;
		}
	return next_filter(r, in);
}

void override_search_init(void)
{
	next_filter = ngx_http_top_request_body_filter;
	ngx_http_top_request_body_filter = stream_filter;
}

ngx_int_t override_search_begin(ngx_http_request_t *r, struct apim *m UNUSED, struct ctx *ctx)
{
	struct pairs headers;

	if (ctx->verdict.body_overrides == 0)
		return NGX_OK;
	headers_collect(r, ctx->arena, &headers);
	struct override_search *search =
		override_search_new(ctx->arena, &headers, ctx->verdict.body_overrides);

	if (!search)
		return NGX_OK;
	if (!ctx->is_read) {
		struct stream *s = ctx_state(ctx, FEATURE_OVERRIDE_SEARCH, sizeof(*s), NULL);

		s->search = search;
		return NGX_OK;
	}
	if (override_search_feed(search, ctx->body, true))
		return NGX_OK;
	ctx->verdict.detail = REMEDY;
	return request_fail(ctx, REFUSAL_METHOD_OVERRIDE);
}
