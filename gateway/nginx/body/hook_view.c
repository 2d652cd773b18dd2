#include "gateway/nginx/body/hook_view.h"

#include <strings.h>

#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/place.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"

static bool find_header(void *arg, const char *name, struct span *ret)
{
	const struct looked_at *l = arg;
	size_t n;

	if (header_is_credential(l->m, &l->ctx->verdict, span_of(name)) ||
		!header_find(l->r, name, ret, &n))
		return false;
	if (strcmp(name, "cookie") == 0)
		*ret = place_strip_all(l->ctx->arena, l->m->contract, KEY_IN_COOKIE, *ret);
	return true;
}

static bool find_response_header(void *arg, const char *name, struct span *ret)
{
	const struct looked_at *l = arg;
	const ngx_http_headers_out_t *out = &l->r->headers_out;
	const ngx_table_elt_t *h = response_header(l->r, name);

	if (strcmp(name, "content-type") == 0) {
		*ret = (struct span){ (const char *)out->content_type.data, out->content_type.len };
		return out->content_type.len > 0;
	}
	if (h)
		*ret = span_of_ngx(&h->value);
	return h != NULL;
}

static const struct json *find_claims(void *arg)
{
	const struct looked_at *l = arg;

	return verdict_claims(l->ctx->arena, &l->ctx->verdict);
}

static bool is_reserved(void *arg, const char *name)
{
	const struct looked_at *l = arg;

	return !l->is_response && header_is_reserved(l->m, span_of(name));
}

struct span view_cut_query(struct span *target)
{
	const struct span query = span_from(*target, span_before(*target, '?').n + 1);

	*target = span_before(*target, '?');
	return query;
}

/* What the backend gets, without credentials that it may get as well. */
static struct span shown_query(const struct looked_at *l)
{
	const struct verdict *v = &l->ctx->verdict;
	struct span path = v->forward;
	struct span query = view_cut_query(&path);

	if (query.n == 0)
		return query;
	query = (struct span){ query.at - 1, query.n + 1 }; /* with its "?" */
	query = place_strip_all(l->ctx->arena, l->m->contract, KEY_IN_QUERY, query);
	return query.n > 0 ? (struct span){ query.at + 1, query.n - 1 } : query;
}

static const char not_asked_for[] = "the script does not begin with --! body";

struct hook_view view_of(struct looked_at *l, const struct contract_script *script)
{
	const struct verdict *v = &l->ctx->verdict;

	return (struct hook_view){
		.method = { (const char *)l->r->method_name.data, l->r->method_name.len },
		.path = v->routed_path,
		.query = shown_query(l),
		.client = l->ctx->client,
		.id = l->ctx->id,
		.api = span_of(v->api->title),
		.version = span_of(v->api->version),
		.operation = span_of(v->operation->id),
		.user = v->subject,
		.application = v->application,
		.sandbox = v->sandbox,
		.status = (int)l->r->headers_out.status,
		.body = l->body,
		.most_body = l->most_body,
		.body_hidden = script->body > 0 ? l->body_hidden : not_asked_for,
		.body_fixed = script->body > 0 ? l->body_fixed : not_asked_for,
		.header = find_header,
		.response_header = find_response_header,
		.claims = find_claims,
		.is_reserved = is_reserved,
		.arg = l,
	};
}
