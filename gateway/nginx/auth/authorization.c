/* Calls an API's external authorization service. authorization_wait sends the query and pauses the
 * client's request. When the response arrives, the request's checks run again, and get the result
 * from authorization_poll. */
#include "gateway/nginx/auth/authorization.h"

#include "gateway/core/auth/authorization.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/http/settled.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	LOG_EVERY_S = 10, /* while a service fails, each request would log the same line */
};

/* A worker's state for the authorization service of one API. */
struct service {
	time_t quiet_until_s; /* failures are not logged before this time */
};

/* One request's call to the authorization service. */
struct inquiry {
	struct span claims; /* the claims that were sent */
	struct fetch *call; /* NULL once the result has arrived */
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

static struct inquiry *inquiry_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_AUTHORIZATION];
}

static void inquiry_cancel(void *ctx)
{
	fetch_cancel(inquiry_of(ctx)->call);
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
	const struct contract_words *names = &ctx->verdict.api->authorization->headers;
	struct json *headers = json_object(ctx->arena);

	for (size_t i = 0; i < names->n; i++)
		json_set_str(ctx->arena, headers, names->at[i], header_text(ctx, names->at[i]));
	return authorization_request(
		ctx->arena, &(struct authorization_input){
				    .method = span_of_ngx(&ctx->request->method_name),
				    .path = w->authorization.path,
				    .operation = ctx->verdict.operation->id,
				    .client = ctx->client,
				    .claims = w->authorization.claims,
				    .headers = headers,
			    });
}

/* ---- the response ---- */

static void failure_log(const struct apim *m, const struct contract_api *api, const char *why)
{
	struct service *services = m->features[FEATURE_AUTHORIZATION];
	struct service *s = &services[api - m->contract->apis];

	if (ngx_time() < s->quiet_until_s)
		return;
	s->quiet_until_s = ngx_time() + LOG_EVERY_S;
	ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "authorization service \"%s\": %s",
		api->authorization->url, why);
}

static void inquiry_on_response(void *arg, const struct answer *response, const char *why)
{
	struct ctx *ctx = arg;
	struct inquiry *inquiry = inquiry_of(ctx);
	const struct apim *m = apim_of(ctx->request);

	inquiry->call = NULL;
	inquiry->result = response ? authorization_read(ctx->arena, m->contract, response->status,
					     response->body)
				   : (struct authorization){ .outcome = AUTHORIZATION_FAILED,
					     .failure = arena_dup(ctx->arena, why) };
	inquiry->result.ms = ngx_current_msec - inquiry->started_ms;
	if (inquiry->result.failure)
		failure_log(m, ctx->verdict.api, inquiry->result.failure);
	metrics_authorization(m, &inquiry->result);
	request_resume(ctx);
}

/* The result is used only if the claims are unchanged. A repeated decision may identify another
 * caller, for example if a token has expired and an API key is valid. */
bool authorization_poll(struct ctx *ctx, struct wait *w)
{
	const struct inquiry *inquiry = inquiry_of(ctx);
	const struct span claims = w->authorization.claims;

	if (!inquiry || inquiry->call || inquiry->claims.n != claims.n ||
		memcmp(inquiry->claims.at, claims.at, claims.n) != 0)
		return false;
	w->authorization.result = &inquiry->result;
	return true;
}

ngx_int_t authorization_wait(struct ctx *ctx, const struct wait *w)
{
	const struct contract_authorization *service = ctx->verdict.api->authorization;
	const struct contract_target *to = &service->target;
	struct inquiry *inquiry =
		ctx_state(ctx, FEATURE_AUTHORIZATION, sizeof(*inquiry), inquiry_cancel);
	struct fetch_request request = {
		.to = { .target = to },
		.method = "POST",
		/* to->path is stored without the URL's trailing slash. */
		.target = arena_printf(ctx->arena, "%s%s", to->path,
			!*to->path || str_ends(to->url, "/") ? "/" : ""),
		.headers = arena_printf(ctx->arena,
			"Content-Type: application/json\r\nX-Request-ID: %.*s\r\n", (int)ctx->id.n,
			ctx->id.at),
		.max_bytes = AUTHORIZATION_MAX_BYTES,
		.timeout_ms = service->timeout_ms,
		.done = inquiry_on_response,
		.arg = ctx,
	};

	/* Backends differ in how they read repeated and misspelt headers. Join them, so that the
	 * backend gets exactly what the service approves. */
	for (size_t i = 0; i < service->headers.n; i++)
		if (!headers_join(ctx->request, ctx->arena, service->headers.at[i]))
			return NGX_HTTP_INTERNAL_SERVER_ERROR;
	request.body = request_body(ctx, w);
	*inquiry = (struct inquiry){ .claims = w->authorization.claims,
		.started_ms = ngx_current_msec };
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
