#include "gateway/nginx/proxy/backend_login.h"

#include "gateway/core/contract/login.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/proxy/backends.h"

#define AUTHORIZATION "Authorization"

/* A placeholder is recognised by the address of its empty value. */
static char placeholder[1];

static bool placeholder_add(ngx_http_request_t *r, const char *name)
{
	return headers_remove(r, name) &&
	       header_push(&r->headers_in.headers, name, span_of(placeholder));
}

bool backend_login_reserve(ngx_http_request_t *r, const struct contract_endpoint *e)
{
	bool has_password = e->username != NULL;

	vec_foreach (const struct login *, l, &e->logins) {
		has_password |= l->username != NULL;
		if (l->header && !placeholder_add(r, l->header))
			return false;
	}
	return !has_password || placeholder_add(r, AUTHORIZATION);
}

struct vec backend_login_names(const struct ctx *ctx)
{
	const struct contract_endpoint *e = ctx->verdict.endpoint;
	struct vec names = { 0 };

	if (!e->username && e->logins.n == 0)
		return names;
	header_foreach (h, &ctx->request->headers_in.headers)
		if (h->value.data == (u_char *)placeholder)
			vec_add(ctx->arena, &names,
				arena_dupn(ctx->arena, h->key.data, h->key.len));
	return names;
}

/* Adds one header if the target gets it. A Secret takes precedence over the endpoint's own
 * password. */
static bool credential_add(const struct ctx *ctx, struct span name)
{
	const struct contract_endpoint *e = ctx->verdict.endpoint;
	const struct login *l = endpoint_find_login(e, ctx->target, name);
	const struct endpoint *own =
		&upstreams_of(ctx->apim)->endpoints[e - ctx->apim->contract->endpoints];
	ngx_list_t *list = &ctx->request->headers_in.headers;

	if (l && l->header && header_name_is(name, l->header))
		return header_push(list, l->header, span_of(l->value));
	if (!header_name_is(name, AUTHORIZATION))
		return true;
	return header_add(list, AUTHORIZATION, l ? span_of(l->basic) : own->login);
}

bool backend_login_set(const struct ctx *ctx, const struct vec *names)
{
	vec_foreach (const char *, name, names)
		if (!headers_remove(ctx->request, name) || !credential_add(ctx, span_of(name)))
			return false;
	return true;
}
