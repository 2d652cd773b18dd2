/* Prepares a request's headers for the backend. It removes the headers that only the gateway may
 * set and, if the verdict has strip_auth, the client's credentials. Then it adds the headers of
 * header rules, routes, backend credentials and tracing. */
#include "gateway/nginx/proxy/forward_headers.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/origin.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/proxy/backend_login.h"
#include "gateway/nginx/telemetry/trace.h"
#include "gateway/nginx/variable.h"

/* Returns whether validation or a hook may read the body of the response. */
static bool response_is_inspected(const struct verdict *v)
{
	return v->operation && (v->operation->n_answers > 0 || hook_asks_for_answer(v) > 0);
}

/* Returns whether the client's Authorization header must be dropped, because the gateway sends
 * only a token that it has verified. */
static bool authorization_is_reserved(const struct verdict *v)
{
	return v->operation && v->operation->traffic->forwards_token &&
	       operation_checks_credentials(v->operation);
}

/* Returns whether the header could cause a partial or compressed response, which validation or a
 * hook could not read. */
static bool header_hinders_inspection(const struct verdict *v, struct span name)
{
	if (header_name_is(name, "range") || header_name_is(name, "if-range"))
		return hook_asks_for_answer(v) > 0 || !body_response_allows_ranges(v->operation);
	return header_name_is(name, "accept-encoding");
}

/* Asks for an uncompressed response, unless a header rule decides. A request without
 * Accept-Encoding would allow any coding (RFC 9110, 12.5.3). */
static bool identity_coding_add(ngx_list_t *list, const struct verdict *v)
{
	const struct header_rules *rules = verdict_traffic(v)->request_headers;

	return (rules && header_rules_replace(rules, span_of("accept-encoding"))) ||
	       header_push(list, "Accept-Encoding", span_of("identity"));
}

struct stripping {
	const struct apim *m;
	const struct ctx *ctx;
	bool is_inspected; /* the result of response_is_inspected */
};

static bool header_goes_to_backend(const struct stripping *s, const ngx_table_elt_t *h)
{
	const struct apim *m = s->m;
	const struct ctx *ctx = s->ctx;
	const struct span name = span_of_ngx(&h->key);
	const struct verdict *v = &ctx->verdict;
	const struct header_rules *rules = verdict_traffic(v)->request_headers;

	if (v->strip_auth &&
		(header_name_is(name, v->api->auth_header) || header_name_is_api_key(name, m)))
		return false;
	if (v->has_method_override && header_overrides_method(name))
		return true;
	if (rules && header_rules_strip(rules, name))
		return false;
	if (v->authorization && api_supplies_identity(v->api, name))
		return false;
	if (header_name_is(name, "authorization") && authorization_is_reserved(v))
		return false;
	if (s->is_inspected && header_hinders_inspection(v, name))
		return false;
	/* nginx replaces framing headers only in their usual spelling, but PHP reads
	 * Content.Encoding as Content-Encoding. */
	if (!header_name_is_usual(name) &&
		(!header_name_is_valid(name) ||
			header_is_denied(name, HEADER_BY_HOOK | HEADER_BY_EXAMPLE)))
		return false;
	return !header_is_reserved(m, name) &&
	       !trace_replaces(ctx, (const char *)h->lowcase_key, name.n);
}

static bool header_is_kept(const void *arg, ngx_table_elt_t *h)
{
	const struct stripping *s = arg;
	const struct verdict *v = &s->ctx->verdict;

	if (v->strip_auth && header_is(h, "cookie")) {
		h->value = span_to_ngx(place_strip(
			s->ctx->arena, s->m->contract, v, KEY_IN_COOKIE, span_of_ngx(&h->value)));
		if (h->value.len == 0)
			return false;
	}
	return header_goes_to_backend(s, h);
}

static bool header_rules_add(ngx_list_t *list, const struct ctx *ctx)
{
	const struct verdict *v = &ctx->verdict;
	const struct header_rules *rules = verdict_traffic(v)->request_headers;

	if (!rules)
		return true;
	if (rules->replaces_forwarded_for)
		variable_set_forwarded_for(ctx->request, ctx->client);
	for (size_t i = 0; i < rules->n_set; i++)
		if (!header_push(list, rules->set[i].name, span_of(rules->set[i].value)))
			return false;
	for (size_t i = 0; i < rules->n_from_claims; i++)
		if (!header_add(list, rules->from_claims[i].name, v->claim_values[i]))
			return false;
	for (size_t i = 0; i < rules->n_from_request; i++)
		if (!header_add(list, rules->from_request[i].name, v->request_values[i]))
			return false;
	return true;
}

/* Returns the port that the caller has used: that of Host, or else the scheme's default. */
static struct span caller_port(const struct ctx *ctx)
{
	const struct span port = origin_find_port(request_host(ctx->request));

	return port.n > 0 ? port : span_of(ctx->is_https ? "443" : "80");
}

/* Adds a copy of `header` with that value, unless a rule removes it. header_push would derive the
 * name's hash and lower case anew, which takes 1.5 % of a call's instructions. */
static bool route_header_add(const struct ctx *ctx, ngx_table_elt_t *header, struct span value)
{
	const struct header_rules *rules = ctx->verdict.operation->traffic->request_headers;
	ngx_table_elt_t *h;

	if (rules && header_rules_replace(rules, span_of_ngx(&header->key)))
		return true;
	h = ngx_list_push(&ctx->request->headers_in.headers);
	if (!h)
		return false;
	if (header->hash == 0)
		header->hash = ngx_hash_key(header->lowcase_key, header->key.len);
	*h = *header;
	h->value = span_to_ngx(value);
	return true;
}

/* Adds the headers that web applications expect from a reverse proxy. */
static bool route_headers_add(const struct ctx *ctx)
{
	static u_char lower_address[] = "x-real-ip", lower_port[] = "x-forwarded-port";
	static ngx_table_elt_t address = { .key = ngx_string("X-Real-IP"),
		.lowcase_key = lower_address };
	static ngx_table_elt_t port = { .key = ngx_string("X-Forwarded-Port"),
		.lowcase_key = lower_port };
	const struct verdict *v = &ctx->verdict;

	if (!v->operation || !verdict_is_for_application(v))
		return true;
	return route_header_add(ctx, &address, ctx->client) &&
	       route_header_add(ctx, &port, caller_port(ctx));
}

bool headers_strip(ngx_http_request_t *r, const struct apim *m, const struct ctx *ctx)
{
	const struct stripping s = { m, ctx, response_is_inspected(&ctx->verdict) };
	const char *bearer = ctx->verdict.bearer;
	ngx_list_t *list = &r->headers_in.headers;
	const bool is_scanned = meter_scans_body(&ctx->verdict);
	const bool needs_identity = is_scanned || s.is_inspected;

	if (is_scanned && !headers_remove(r, "accept-encoding"))
		return false;
	return headers_filter(r, header_is_kept, &s) && header_rules_add(list, ctx) &&
	       route_headers_add(ctx) &&
	       (!needs_identity || identity_coding_add(list, &ctx->verdict)) &&
	       backend_login_reserve(r, ctx->verdict.endpoint) &&
	       header_add(list, "Authorization", span_of(bearer)) &&
	       header_add(list, m->contract->jwt_header, ctx->verdict.backend_jwt) &&
	       header_add(list, "traceparent", trace_of_backend(ctx));
}
