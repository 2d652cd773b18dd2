#include "gateway/nginx/variable.h"

#include "gateway/nginx/client/client.h"
#include "gateway/nginx/proxy/cache.h"

static ngx_int_t forwarded_for_index; /* in r->variables */

static ngx_int_t give(ngx_http_variable_value_t *v, struct span s)
{
	v->valid = 1;
	v->no_cacheable = 0;
	v->not_found = 0;
	v->len = (unsigned)s.n;
	v->data = (u_char *)(uintptr_t)s.at;
	return NGX_OK;
}

static struct span host(struct ctx *ctx)
{
	return ctx->verdict.host.n > 0 ? ctx->verdict.host : span_of(ctx->target->authority);
}

/* nginx sends no address as a server name, and knows one of IPv6 by its brackets. */
static struct span tls_name(struct ctx *ctx)
{
	return span_of(ctx->target->host);
}

/* The only protocol that a connection can be turned into: others would carry requests that nobody
 * checked. */
static struct span upgrade(struct ctx *ctx)
{
	return span_of(ctx->is_websocket ? "websocket" : "");
}

static struct span connection(struct ctx *ctx)
{
	return span_of(ctx->is_websocket ? "upgrade" : "");
}

static struct span grpc_scheme(struct ctx *ctx)
{
	return span_of(ctx->target->tls ? "grpcs" : "grpc");
}

static struct span scheme(struct ctx *ctx)
{
	return client_scheme(ctx);
}

static struct span id(struct ctx *ctx)
{
	return ctx->id;
}

static const struct {
	const char *name;
	struct span (*get)(struct ctx *ctx);
} variables[] = {
	{ "apim_host", host },
	{ "apim_tls_name", tls_name },
	{ "apim_upgrade", upgrade },
	{ "apim_connection", connection },
	{ "apim_grpc_scheme", grpc_scheme },
	{ "apim_scheme", scheme },
	{ "apim_id", id },
	{ "apim_cache_key", cache_key },
	{ "apim_cache_bypass", cache_bypass },
	{ "apim_cache_no_store", cache_no_store },
};

static ngx_int_t get(ngx_http_request_t *r, ngx_http_variable_value_t *v, uintptr_t i)
{
	struct ctx *ctx = ctx_get(r);

	if (!ctx || !ctx->target)
		return give(v, span_of(""));
	return give(v, variables[i].get(ctx));
}

/* nginx evaluates that variable only if the request has no value for it yet. A variable of our own
 * would slow down the calls of all APIs. */
void variable_set_forwarded_for(ngx_http_request_t *r, struct span value)
{
	(void)give(&r->variables[forwarded_for_index], value);
}

ngx_int_t variable_init(ngx_conf_t *cf)
{
	static ngx_str_t forwarded_for = ngx_string("proxy_add_x_forwarded_for");

	forwarded_for_index = ngx_http_get_variable_index(cf, &forwarded_for);
	if (forwarded_for_index == NGX_ERROR)
		return NGX_ERROR;
	for (size_t i = 0; i < ARRAY_LEN(variables); i++) {
		ngx_str_t name = { strlen(variables[i].name),
			(u_char *)(uintptr_t)variables[i].name };
		/* A request that is tried at another target is written anew. */
		ngx_http_variable_t *v = ngx_http_add_variable(cf, &name, NGX_HTTP_VAR_NOCACHEABLE);

		if (!v)
			return NGX_ERROR;
		v->get_handler = get;
		v->data = i;
	}
	return NGX_OK;
}
