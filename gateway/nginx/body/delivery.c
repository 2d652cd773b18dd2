#include "gateway/nginx/body/delivery.h"

#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hold.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/send.h"

static const char remedy[] =
	"the body was sent in chunks: set bufferRequests to true if the backend needs a Content-Length, or to false if it may respond early";

static bool stream_is_undelivered(const struct ctx *ctx)
{
	return hold_has_become_stream(ctx) && !compat_upstream_has_delivered_body(ctx->request);
}

/* Returns whether the backend reports a finished success. After 301, 302 and 303, a client fetches
 * the result without repeating its upload. A stream may begin at any time. */
static bool response_is_complete_success(const ngx_http_request_t *r)
{
	const ngx_uint_t status = r->headers_out.status;

	return status == NGX_HTTP_NO_CONTENT ||
	       (status >= NGX_HTTP_MOVED_PERMANENTLY && status <= NGX_HTTP_SEE_OTHER) ||
	       (status / 100 == 2 && r->headers_out.content_length_n >= 0);
}

ngx_int_t delivery_continue(ngx_http_request_t *r, struct ctx *ctx)
{
	if (stream_is_undelivered(ctx) && response_is_complete_success(r))
		return response_refuse(ctx, REFUSAL_BODY_NOT_READ, remedy);
	if (compat_upstream_has_sent_body(r))
		body_drop_sent(ctx);
	else if (!r->cached && !ctx->is_grpc) /* the gRPC module keeps sending by itself */
		compat_upstream_upload_continue(r, ctx->arena);
	return NGX_OK;
}

void delivery_end_attempt(struct ctx *ctx)
{
	ctx->is_upload_lost = stream_is_undelivered(ctx) &&
			      ctx->request->upstream->headers_in.status_n / 100 == 2;
}

void delivery_record_loss(struct ctx *ctx)
{
	ctx->reason = refusals[REFUSAL_BODY_NOT_READ].reason;
	ctx->verdict.detail = remedy;
	ctx->is_broken_off = true;
}
