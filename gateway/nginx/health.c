#include "gateway/nginx/health.h"

#include "gateway/nginx/auth/first_list.h"
#include "gateway/nginx/features.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/send.h"

/* Returns whether the request comes from a probe that restarts the pod, which would not bring the
 * portal back. Such a probe waits only for the first attempt. */
static bool probes_liveness(const ngx_http_request_t *r)
{
	return span_is((struct span){ (const char *)r->args.data, r->args.len }, "live");
}

ngx_int_t health_handler(ngx_http_request_t *r)
{
	static const struct span type = { "application/json", 16 };
	static const struct span body = { "{\"status\":\"healthy\"}", 20 };
	struct ctx *ctx = ctx_ensure(r);

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	ctx->is_quiet = true;
	const bool lacks_list = probes_liveness(r)
					? first_list_progress(ctx->apim) == FIRST_LIST_REQUESTED
					: first_list_is_awaited(ctx->apim);

	if (lacks_list || !features_are_ready(ctx->apim) || !progress_has_started(ctx->apim->root))
		return response_send(r, NGX_HTTP_SERVICE_UNAVAILABLE, type,
			span_of("{\"status\":\"starting\"}"));
	return response_send(r, NGX_HTTP_OK, type, body);
}
