#include "gateway/nginx/body/size_limit.h"

#include "gateway/nginx/context.h"

static ngx_http_request_body_filter_pt next_filter;

static ngx_int_t size_limit_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	struct ctx *ctx = ctx_get(r);
	const struct contract_operation *op = ctx ? ctx->verdict.operation : NULL;
	int64_t *received;

	if (!op || op->max_body_bytes == 0)
		return next_filter(r, in);
	received = ctx_state(ctx, FEATURE_SIZE_LIMIT, sizeof(*received), NULL);
	for (const ngx_chain_t *c = in; c; c = c->next)
		*received += ngx_buf_size(c->buf);
	return *received <= op->max_body_bytes ? next_filter(r, in)
					       : NGX_HTTP_REQUEST_ENTITY_TOO_LARGE;
}

void size_limit_init(void)
{
	next_filter = ngx_http_top_request_body_filter;
	ngx_http_top_request_body_filter = size_limit_filter;
}
