#include "gateway/nginx/telemetry/error_log.h"

#include "gateway/nginx/compat.h"

enum {
	LONGEST_PATH = 1024,
};

static u_char *request_describe(u_char *at, size_t n, ngx_http_request_t *r, ngx_http_request_t *sr)
{
	const ngx_http_upstream_t *u = sr ? sr->upstream : NULL;
	const struct ctx *ctx = ctx_get(r);
	char path[LONGEST_PATH];
	char *end = text_path(path, path + sizeof(path), span_before(request_target(r), '?'));
	u_char *begin = at;

	at = ngx_snprintf(
		at, n, ", request: \"%V %*s\"", &r->method_name, (size_t)(end - path), path);
	if (u && u->peer.name)
		at = ngx_snprintf(at, n - (size_t)(at - begin), ", backend: %V", u->peer.name);
	if (ctx && ctx->apim->member->name)
		at = ngx_snprintf(
			at, n - (size_t)(at - begin), ", member: %s", ctx->apim->member->name);
	return at;
}

/* Keeps a message about an attempt at a backend, from which telemetry/failure.c takes the cause. */
static void message_keep(const ngx_http_request_t *r, struct span message)
{
	struct ctx *ctx = r && r->upstream && r->upstream->peer.sockaddr ? ctx_get(r) : NULL;

	if (ctx)
		ctx->failure.message = span_of(arena_dupn(ctx->arena, message.at, message.n));
}

/* nginx's own handler would log the whole request line, whose query may contain credentials. */
u_char *error_log_describe(ngx_log_t *log, u_char *buf, size_t n)
{
	const ngx_http_log_ctx_t *context = log->data;
	u_char *at = buf;

	message_keep(context->request, compat_log_message(buf, n));
	if (log->action)
		at = ngx_snprintf(at, n, " while %s", log->action);
	at = ngx_snprintf(
		at, n - (size_t)(at - buf), ", client: %V", &context->connection->addr_text);
	return context->request ? request_describe(at, n - (size_t)(at - buf), context->request,
					  context->current_request)
				: at;
}

ngx_int_t error_log_on_request(ngx_http_request_t *r)
{
	r->connection->log->handler = error_log_describe;
	return NGX_DECLINED;
}
