#include "gateway/nginx/body/compression.h"

#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"
#include "lib/base/str.h"

/* When nginx compresses, it turns the strong ETag "v7" into W/"v7", which satisfies no If-Match.
 * The gateway marks such tags with this suffix, so that it can restore them and leave a backend's
 * own weak tags unchanged. */
#define MARK "-apim-gzip\""

enum {
	MIN_BYTES = 256, /* gzip_min_length */
};

/* Turns each W/"v7-apim-gzip" in a list of ETags back into the backend's "v7". */
static struct span etags_restore(struct arena *a, struct span list)
{
	struct str s;

	str_init(&s, a, list.n);
	for (const char *mark; (mark = memmem(list.at, list.n, MARK, strlen(MARK)));) {
		const char *quote = memrchr(list.at, '"', (size_t)(mark - list.at));
		const char *tag = quote ? quote : list.at;
		const bool is_weak = tag - list.at >= 2 && memcmp(tag - 2, "W/", 2) == 0;

		str_addn(&s, list.at, (size_t)(tag - list.at) - (is_weak ? 2 : 0));
		str_addn(&s, tag, (size_t)(mark - tag));
		str_addc(&s, '"');
		list = span_from(list, (size_t)(mark - list.at) + strlen(MARK));
	}
	str_addn(&s, list.at, list.n);
	return (struct span){ s.ptr, s.len };
}

/* If-Range is left alone, because a range of uncompressed bytes cannot continue a compressed
 * download. */
void compression_restore_etags(ngx_http_request_t *r, struct ctx *ctx)
{
	ngx_table_elt_t *const conditions[] = { r->headers_in.if_match,
		r->headers_in.if_none_match };

	for (size_t i = 0; i < ARRAY_LEN(conditions); i++) {
		ngx_table_elt_t *h = conditions[i];

		if (!h || !memmem(h->value.data, h->value.len, MARK, strlen(MARK)))
			continue;
		h->value = span_to_ngx(etags_restore(ctx->arena, span_of_ngx(&h->value)));
		ctx->has_gzip_etag = true;
	}
}

/* Returns whether gzip will compress the response. A 304 counts as compressed if the client's ETag
 * was, because it must repeat that tag. */
static bool response_is_gzipped(ngx_http_request_t *r, const struct ctx *ctx)
{
	const ngx_http_headers_out_t *out = &r->headers_out;

	if (out->status == NGX_HTTP_NOT_MODIFIED)
		return ctx->has_gzip_etag;
	return out->status == NGX_HTTP_OK && !out->content_encoding &&
	       (out->content_length_n < 0 || out->content_length_n >= MIN_BYTES) &&
	       ngx_http_gzip_ok(r) == NGX_OK;
}

static void etag_mark(ngx_http_request_t *r, const struct ctx *ctx)
{
	ngx_str_t *tag = r->headers_out.etag ? &r->headers_out.etag->value : NULL;

	if (tag && tag->len >= 2 && tag->data[0] == '"' && tag->data[tag->len - 1] == '"' &&
		response_is_gzipped(r, ctx))
		*tag = span_to_ngx(span_of(
			arena_printf(ctx->arena, "W/%.*s" MARK, (int)tag->len - 1, tag->data)));
}

static bool response_lists(const ngx_http_request_t *r, const char *header, const char *item)
{
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, header) &&
			header_name_is_listed(span_of(item), span_of_ngx(&h->value)))
			return true;
	return false;
}

/* Compression would make a digest of the body wrong. */
static bool response_has_digest(const ngx_http_request_t *r)
{
	return response_header(r, "content-digest") || response_header(r, "repr-digest") ||
	       response_header(r, "digest") || response_header(r, "content-md5");
}

/* Returns whether the response may be compressed. A 304 has no type, but must repeat the Vary of
 * the response that it confirms. */
static bool response_is_compressible(const ngx_http_request_t *r, const struct ctx *ctx)
{
	if (!verdict_traffic(&ctx->verdict)->compresses || ctx->is_grpc)
		return false;
	return (r->headers_out.status == NGX_HTTP_NOT_MODIFIED ||
		       media_type_is_compressible(span_of_ngx(&r->headers_out.content_type))) &&
	       !response_lists(r, "cache-control", "no-transform") && !response_has_digest(r);
}

ngx_int_t compression_choose(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!response_is_compressible(r, ctx)) {
		compat_gzip_skip(r);
		return NGX_OK;
	}
	/* Do not compress if the cache may serve a range, because its offsets refer to the
	 * uncompressed body. */
	if (r->allow_ranges)
		compat_gzip_skip(r);
	else
		etag_mark(r, ctx);
	return response_lists(r, "vary", "accept-encoding") ||
			       response_header_push(r, "Vary", span_of("Accept-Encoding"))
		       ? NGX_OK
		       : NGX_ERROR;
}
