#include "gateway/nginx/health.h"

#include "gateway/nginx/features.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/send.h"

ngx_int_t health_handler(ngx_http_request_t *r)
{
	static const struct span type = { "application/json", 16 };
	static const struct span body = { "{\"status\":\"healthy\"}", 20 };
	struct ctx *ctx = ctx_ensure(r);

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	ctx->is_quiet = true;
	if (!features_are_ready(ctx->apim) || !progress_has_started(ctx->apim->root))
		return response_send(r, NGX_HTTP_SERVICE_UNAVAILABLE, type,
			span_of("{\"status\":\"starting\"}"));
	return response_send(r, NGX_HTTP_OK, type, body);
}
