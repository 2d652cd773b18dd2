#include "gateway/nginx/response_body.h"

#include "gateway/nginx/body/delivery.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/overload/calls.h"
#include "gateway/nginx/proxy/response_buffer.h"
#include "gateway/nginx/send.h"

static ngx_http_output_body_filter_pt next_body;

/* Holds back a backend's last bytes until the end of the stream, which nginx would otherwise send
 * in a separate packet. The bytes need no copy, since nothing more is read into their buffer. */
static ngx_int_t tail_keep(struct ctx *ctx, ngx_chain_t *in)
{
	ngx_pool_t *pool = ctx->request->pool;

	for (; in; in = in->next) {
		ngx_buf_t *copy = ngx_alloc_buf(pool);

		if (!copy || ngx_chain_add_copy(pool, &ctx->tail, &(ngx_chain_t){ .buf = copy }) !=
				     NGX_OK)
			return NGX_ERROR;
		*copy = *in->buf;
		in->buf->pos = in->buf->last;
	}
	return NGX_OK;
}

/* Passes buffers on to the client. On HTTP/2 (r->stream), the last data waits for the empty
 * "special" buffer with which nginx ends the response. */
static ngx_int_t body_stream(ngx_http_request_t *r, struct ctx *ctx, ngx_chain_t *in)
{
	bool is_corked;
	ngx_int_t rc;

	if (r->stream && !ctx->is_grpc && compat_upstream_is_at_last_bytes(r) &&
		!ngx_buf_special(in->buf))
		return tail_keep(ctx, in);
	if (ctx->tail) {
		if (ngx_chain_add_copy(r->pool, &ctx->tail, in) != NGX_OK)
			return NGX_ERROR;
		in = ctx->tail;
		ctx->tail = NULL;
	}
	call_speed_up(ctx);
	/* Cork the socket, because OpenSSL writes each TLS record separately. */
	is_corked = client_is_tls(r) && ngx_buf_size(in->buf) > NGX_SSL_BUFSIZE &&
		    ngx_tcp_nopush(r->connection->fd) == 0;
	rc = next_body(r, in);
	if (is_corked)
		(void)ngx_tcp_push(r->connection->fd);
	return rc;
}

/* Withholds the end of a successful response whose backend has not received the request's body.
 * NGX_ERROR closes the connection without the last chunk, or resets the HTTP/2 stream. */
static ngx_int_t body_cut_off(ngx_http_request_t *r, struct ctx *ctx)
{
	delivery_record_loss(ctx);
	return response_buffer_is_holding(ctx)
		       ? response_buffer_refuse(r, ctx, REFUSAL_BODY_NOT_READ)
		       : NGX_ERROR;
}

static ngx_int_t response_body_filter(ngx_http_request_t *r, ngx_chain_t *in)
{
	struct ctx *ctx = ctx_get(r);

	if (!in || !ctx)
		return next_body(r, in);
	for (const ngx_chain_t *c = in; c; c = c->next)
		if (c->buf->last_buf)
			ctx->has_whole_body = true;
	if (ctx->is_upload_lost && ctx->has_whole_body && !ctx->refusal)
		return body_cut_off(r, ctx);
	if (ctx->features[FEATURE_METER])
		meter_feed(ctx, in);
	if (!ctx->is_page)
		return ctx->features[FEATURE_RESPONSE_BUFFER]
			       ? response_buffer_filter(r, ctx, in, body_stream)
			       : body_stream(r, ctx, in);
	/* Discard nginx's error page, and send the gateway's fault once in its place. */
	for (; in; in = in->next) {
		in->buf->pos = in->buf->last;
		in->buf->file_pos = in->buf->file_last;
	}
	if (ctx->page_sent)
		return next_body(r, NULL);
	ctx->page_sent = true;
	return response_send_body(r, NGX_OK, ctx->page, next_body);
}

ngx_int_t response_body_release(ngx_http_request_t *r, ngx_int_t rc, struct span body)
{
	return response_send_body(r, rc, body, next_body);
}

void response_body_init(void)
{
	next_body = ngx_http_top_body_filter;
	ngx_http_top_body_filter = response_body_filter;
}
