/* Calls an API's external authorization services. authorization_wait sends the query and pauses the
 * client's request. When the response arrives, the request's checks run again, and get the result
 * from authorization_poll. */
#include "gateway/nginx/auth/authorization.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/external/forward_auth.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/settled.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	LOG_EVERY_S = 10, /* while a service fails, each request would log the same line */
	MAX_HEADER_LINES = 16 * 1024 * 1024, /* bytes; more than the headers of a call can have */
};

/* A worker's state for the authorization services of one API. */
struct service {
	time_t quiet_until_s; /* failures are not logged before this time */
};

/* One request's call to one authorization service. A request has one for each possible service. */
struct inquiry {
	struct ctx *ctx;
	const struct contract_authorization *service; /* NULL until it is asked */
	struct span claims;			      /* the claims that were sent */
	struct fetch *call;			      /* NULL once the result has arrived */
	struct forward_call described;		      /* only for forward authentication */
	ngx_msec_t started_ms;
	struct authorization result;
};

bool authorization_load(struct apim *m, struct err *err UNUSED)
{
	if (m->contract->asks_for_authorization)
		m->features[FEATURE_AUTHORIZATION] =
			arena_alloc(m->arena, m->contract->n_apis * sizeof(struct service));
	return true;
}

static struct inquiry *inquiries_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_AUTHORIZATION];
}

static void inquiries_cancel(void *ctx)
{
	for (size_t i = 0; i < AUTHORIZATION_MAX_SERVICES; i++)
		fetch_cancel(inquiries_of(ctx)[i].call);
}

/* ---- the request ---- */

/* Returns a header's value for the service, or NULL if it is absent. Credentials are hidden, as
 * they are from hooks, because a token may be valid for other teams' APIs too. */
static const char *header_text(const struct ctx *ctx, const char *name)
{
	const struct apim *m = apim_of(ctx->request);
	struct span value = { 0 };
	size_t n;

	/* A value that the gateway sets itself takes precedence over the client's. */
	if (!header_is_supplied(&ctx->verdict, span_of(name), &value))
		(void)header_find(ctx->request, name, &value, &n);
	if (!value.at || header_is_credential(m, &ctx->verdict, span_of(name)))
		return NULL;
	if (str_eq(name, "cookie"))
		value = place_strip_all(ctx->arena, m->contract, KEY_IN_COOKIE, value);
	return arena_dupn(ctx->arena, value.at, value.n);
}

static struct span request_body(const struct ctx *ctx, const struct wait *w)
{
	const struct contract_words *names = &w->authorization.service->headers;
	struct json *headers = json_object(ctx->arena);

	for (size_t i = 0; i < names->n; i++)
		json_set_str(ctx->arena, headers, names->at[i], header_text(ctx, names->at[i]));
	return authorization_request(
		ctx->arena, &(struct authorization_input){
				    .method = span_of_ngx(&ctx->request->method_name),
				    .path = w->authorization.path,
				    .operation = w->authorization.operation->id,
				    .client = ctx->client,
				    .claims = w->authorization.claims,
				    .headers = headers,
			    });
}

/* Returns whether the backend gets the caller's Authorization header as it was sent. */
static bool backend_gets_authorization(
	const struct contract *c, const struct contract_operation *op)
{
	if (operation_checks_credentials(op) || op->endpoint == SIZE_MAX)
		return false;
	const struct contract_endpoint *e = &c->endpoints[op->endpoint];

	return !e->username && !endpoint_has_secret_header(e, span_of("authorization"));
}

/* Works like header_text for forward authentication, whose service needs the caller's credentials.
 * It gets only those that are not kept from the backend. */
static const char *forwarded_header_text(
	const struct ctx *ctx, const struct wait *w, const char *name)
{
	const struct verdict *v = &ctx->verdict;
	const struct header_rules *rules = verdict_traffic(v)->request_headers;
	struct span value;
	const bool is_removed = rules && header_rules_strip(rules, span_of(name)) &&
				!header_is_supplied(v, span_of(name), &value);

	if (is_removed || forward_auth_header_is_reserved(name))
		return NULL;
	if (!str_eq(name, "authorization") ||
		!backend_gets_authorization(
			apim_of(ctx->request)->contract, w->authorization.operation))
		return header_text(ctx, name);
	/* A policy's service may have replaced or removed the header. */
	if (!header_is_supplied(v, span_of(name), &value))
		value = header_list(ctx->request, ctx->arena, name);
	return value.at ? arena_dupn(ctx->arena, value.at, value.n) : NULL;
}

static struct forward_call call_describe(const struct ctx *ctx, const struct wait *w)
{
	const ngx_str_t method = ctx->request->method_name;

	return (struct forward_call){
		.method = arena_dupn(ctx->arena, method.data, method.len),
		.scheme = client_scheme(ctx).at,
		.host = w->authorization.host,
		.uri = w->authorization.uri,
		.return_uri = w->authorization.return_uri,
		.client = arena_dupn(ctx->arena, ctx->client.at, ctx->client.n),
	};
}

static void forwarded_header_add(
	const struct ctx *ctx, const struct wait *w, const char *name, struct str *lines)
{
	const char *value = forwarded_header_text(ctx, w, name);

	if (!str_empty(value))
		str_addf(lines, "%s: %s\r\n", name, value);
}

static void forwarded_headers_add(const struct ctx *ctx, const struct wait *w, struct str *lines)
{
	/* Authelia chooses between a redirect and 401 by these headers. */
	static const char *const always[] = { "accept", "x-requested-with" };
	const struct contract_words *names = &w->authorization.service->headers;

	for (size_t i = 0; i < names->n; i++)
		forwarded_header_add(ctx, w, names->at[i], lines);
	for (size_t i = 0; i < ARRAY_LEN(always); i++)
		if (!str_is_among(always[i], names->at, names->n))
			forwarded_header_add(ctx, w, always[i], lines);
}

/* Sets the method, headers and body, which depend on the service's protocol. */
static void request_fill(
	struct inquiry *inquiry, const struct wait *w, struct fetch_request *request)
{
	const struct ctx *ctx = inquiry->ctx;
	struct str lines;

	str_init(&lines, ctx->arena, MAX_HEADER_LINES);
	if (service_is_forward(inquiry->service)) {
		request->method = "GET";
		request->body = span_of("");
		inquiry->described = call_describe(ctx, w);
		forward_auth_describe(&lines, &inquiry->described);
		forwarded_headers_add(ctx, w, &lines);
	} else {
		request->method = "POST";
		request->body = request_body(ctx, w);
		str_add(&lines, "Content-Type: application/json\r\n");
	}
	str_addf(&lines, "X-Request-ID: %.*s\r\n", (int)ctx->id.n, ctx->id.at);
	request->headers = lines.ptr;
}

/* ---- the response ---- */

static struct authorization response_read(
	const struct inquiry *inquiry, const struct answer *response)
{
	const struct ctx *ctx = inquiry->ctx;

	if (service_is_forward(inquiry->service))
		return forward_auth_read(
			ctx->arena, inquiry->service, &inquiry->described, response);
	const struct authorization_call call = { .service = inquiry->service,
		.rules = verdict_traffic(&ctx->verdict)->request_headers,
		.jwt_header = apim_of(ctx->request)->contract->jwt_header };

	return authorization_read(ctx->arena, &call, response->status, response->body);
}

static void failure_log(const struct apim *m, const struct inquiry *inquiry)
{
	struct service *services = m->features[FEATURE_AUTHORIZATION];
	struct service *s = &services[inquiry->ctx->verdict.api - m->contract->apis];

	if (ngx_time() < s->quiet_until_s)
		return;
	s->quiet_until_s = ngx_time() + LOG_EVERY_S;
	ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "authorization service \"%s\": %s%s",
		inquiry->service->url, inquiry->result.failure, m->member->log_suffix);
}

static void inquiry_on_response(void *arg, const struct answer *response, const char *why)
{
	struct inquiry *inquiry = arg;
	struct ctx *ctx = inquiry->ctx;
	const struct apim *m = apim_of(ctx->request);

	inquiry->call = NULL;
	inquiry->result = response ? response_read(inquiry, response)
				   : (struct authorization){ .outcome = AUTHORIZATION_FAILED,
					     .failure = arena_dup(ctx->arena, why) };
	inquiry->result.ms = ngx_current_msec - inquiry->started_ms;
	if (inquiry->result.failure)
		failure_log(m, inquiry);
	metrics_authorization(m, &inquiry->result);
	request_resume(ctx);
}

static const struct inquiry *inquiry_find(
	const struct ctx *ctx, const struct contract_authorization *service)
{
	const struct inquiry *all = inquiries_of(ctx);

	for (size_t i = 0; all && i < AUTHORIZATION_MAX_SERVICES; i++)
		if (all[i].service == service)
			return &all[i];
	return NULL;
}

/* The result is used only if the claims are unchanged. A repeated decision may identify another
 * caller, for example if a token has expired and an API key is valid. */
bool authorization_poll(struct ctx *ctx, struct wait *w)
{
	const struct inquiry *inquiry = inquiry_find(ctx, w->authorization.service);
	const struct span claims = w->authorization.claims;

	if (!inquiry || inquiry->call || inquiry->claims.n != claims.n ||
		memcmp(inquiry->claims.at, claims.at, claims.n) != 0)
		return false;
	w->authorization.result = &inquiry->result;
	return true;
}

ngx_int_t authorization_wait(struct ctx *ctx, const struct wait *w)
{
	const struct contract_authorization *service = w->authorization.service;
	struct inquiry *all = ctx_state(ctx, FEATURE_AUTHORIZATION,
		AUTHORIZATION_MAX_SERVICES * sizeof(*all), inquiries_cancel);
	struct inquiry *inquiry = &all[service == ctx->verdict.api->authorization ? 0 : 1];
	struct fetch_request request = {
		.to = { .target = &service->target },
		.target = service->request_target,
		.max_bytes = AUTHORIZATION_MAX_BYTES,
		.timeout_ms = service->timeout_ms,
		.done = inquiry_on_response,
		.arg = inquiry,
	};

	/* Backends differ in how they read repeated and misspelt headers. Join them, so that the
	 * backend gets exactly what the service approves. */
	for (size_t i = 0; i < service->headers.n; i++)
		if (!headers_join(ctx->request, ctx->arena, service->headers.at[i]))
			return NGX_HTTP_INTERNAL_SERVER_ERROR;
	*inquiry = (struct inquiry){ .ctx = ctx,
		.service = service,
		.claims = w->authorization.claims,
		.started_ms = ngx_current_msec };
	request_fill(inquiry, w, &request);
	inquiry->call = fetch_start(apim_of(ctx->request), &request);
	request_wait(ctx, NULL);
	return NGX_AGAIN;
}

static bool header_is_kept(const void *authorization, ngx_table_elt_t *h)
{
	const struct authorization *result = authorization;

	for (size_t i = 0; i < result->n_headers; i++)
		if (header_name_is(span_of_ngx(&h->key), result->headers[i].name))
			return false;
	return true;
}

bool authorization_set_headers(struct ctx *ctx)
{
	const struct authorization *result = ctx->verdict.authorization;
	ngx_http_request_t *r = ctx->request;
	bool ok = result->n_headers == 0 || headers_filter(r, header_is_kept, result);

	for (size_t i = 0; ok && i < result->n_headers; i++)
		ok = header_add(&r->headers_in.headers, result->headers[i].name,
			span_of(result->headers[i].value));
	return ok;
}

ngx_int_t authorization_add_cookies(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct inquiry *all = inquiries_of(ctx);

	for (size_t i = 0; all && i < AUTHORIZATION_MAX_SERVICES; i++)
		vec_foreach (const char *, cookie, &all[i].result.cookies)
			if (!response_header_push(r, "Set-Cookie", span_of(cookie)))
				return NGX_ERROR;
	return NGX_OK;
}
