#include "gateway/nginx/body/compression.h"

#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"

static bool response_lists(const ngx_http_request_t *r, const char *header, const char *item)
{
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, header) &&
			header_name_is_listed(span_of(item), span_of_ngx(&h->value)))
			return true;
	return false;
}

/* A 304 has no type, and repeats the Vary of the response that it confirms. */
static bool response_is_compressible(const ngx_http_request_t *r, const struct ctx *ctx)
{
	if (!ctx->verdict.api || !ctx->verdict.api->compresses || ctx->is_grpc)
		return false;
	return (r->headers_out.status == NGX_HTTP_NOT_MODIFIED ||
		       media_type_is_compressible(span_of_ngx(&r->headers_out.content_type))) &&
	       !response_lists(r, "cache-control", "no-transform");
}

ngx_int_t compression_choose(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!apim_of(r)->contract->compresses)
		return NGX_OK;
	if (!response_is_compressible(r, ctx)) {
		compat_gzip_skip(r);
		return NGX_OK;
	}
	return response_lists(r, "vary", "accept-encoding") ||
			       header_push(
				       &r->headers_out.headers, "Vary", span_of("Accept-Encoding"))
		       ? NGX_OK
		       : NGX_ERROR;
}
