/* The output filter for the headers of all responses. It runs the table `steps` below, which
 * rewrites headers and applies the cache, hooks and validation. */
#include "gateway/nginx/response.h"

#include "gateway/core/auth/revoked.h"
#include "gateway/core/contract/cache_control.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/limit/header.h"
#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/compression.h"
#include "gateway/nginx/body/delivery.h"
#include "gateway/nginx/body/unread_body.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/overload/calls.h"
#include "gateway/nginx/overload/pending.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/proxy/response_buffer.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/request.h"
#include "gateway/nginx/response_body.h"
#include "gateway/nginx/revision/members.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/failure.h"
#include "lib/base/str.h"

enum {
	RETRY_AFTER_S = 5, /* for refusals whose end is not known */
	LONGEST_RETRY_WAIT_S = 120,
	LONGEST_LOGGED_IDS = 256,
};

static ngx_http_output_header_filter_pt next_header;

/* ---- steps ---- */

/* Responds with 502 if the backend's response is not HTTP. nginx would pass it on. */
static ngx_int_t http09_refuse(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!ctx->target || !compat_http09_undo(r, ctx->http_version))
		return NGX_OK;
	failure_record_not_http(ctx);
	return NGX_HTTP_BAD_GATEWAY;
}

/* Returns the cause of an error that nginx has raised, and adds the details of a backend's failure.
 */
static enum refusal_id error_refusal(ngx_http_request_t *r, struct ctx *ctx)
{
	static const enum refusal_id by_status[] = { REFUSAL_NOT_FOUND, REFUSAL_METHOD_NOT_ALLOWED,
		REFUSAL_REQUEST_TIMEOUT, REFUSAL_PRECONDITION_FAILED, REFUSAL_BODY_TOO_LARGE,
		REFUSAL_TARGET_TOO_LONG, REFUSAL_RANGE, REFUSAL_NOT_IMPLEMENTED,
		REFUSAL_UNAVAILABLE, REFUSAL_HTTP_VERSION };
	const struct contract_endpoint *e = ctx->verdict.endpoint;
	const int status = (int)r->err_status;

	if (ctx->error)
		return ctx->error;
	if (ctx->target && (status == 502 || status == 504)) {
		upstream_count_error(ctx, status == 504 ? UPSTREAM_TIMEOUT : UPSTREAM_CONNECT);
		ctx->verdict.detail = ctx->failure.detail;
		ctx->error_description = ctx->failure.description;
		if (status == 502)
			return REFUSAL_BACKEND_FAILED;
		/* These two refusals differ only in their fault code. */
		return e->timeout_ms > 0 || e->failover ? REFUSAL_ENDPOINT_TIMEOUT
							: REFUSAL_BACKEND_TIMEOUT;
	}
	if (status == 400 && compat_headers_were_too_large(r))
		return REFUSAL_HEADERS_TOO_LARGE;
	if (status == 400 && client_has_bad_certificate(r))
		return REFUSAL_CLIENT_CERTIFICATE;
	for (size_t i = 0; i < ARRAY_LEN(by_status); i++)
		if (refusals[by_status[i]].status == status)
			return by_status[i];
	return status < 500 ? REFUSAL_MALFORMED_REQUEST : REFUSAL_INTERNAL_ERROR;
}

/* Replaces nginx's HTML error pages with the gateway's faults. */
static ngx_int_t error_replace(ngx_http_request_t *r, struct ctx *ctx)
{
	struct verdict *v;

	if (r->err_status < NGX_HTTP_BAD_REQUEST)
		return NGX_OK;
	const enum refusal_id refusal = error_refusal(r, ctx);

	if (refusal == REFUSAL_BODY_TOO_LARGE && !ctx->error_description)
		ctx->error_description = body_size_advice(ctx);
	v = arena_alloc(ctx->arena, sizeof(*v));
	fault_describe(ctx->arena, refusal, ctx->error_description, v);
	ctx->is_page = response_set(r, ctx, v);
	r->err_status = (ngx_uint_t)v->status;
	ctx->page = v->body;
	return ctx->is_page ? NGX_OK : NGX_ERROR;
}

static bool number_header_set(ngx_http_request_t *r, struct ctx *ctx, const char *name, int64_t n)
{
	return response_header_set(
		r, name, span_of(arena_printf(ctx->arena, "%lld", (long long)n)));
}

/* Returns whether a limit has refused the call for so long that a client should not wait. Without
 * X-Should-Retry, Anthropic's SDK sleeps for the whole Retry-After, even for a month. */
static bool retry_is_futile(const struct ctx *ctx)
{
	return refusals[ctx->refusal].status == NGX_HTTP_TOO_MANY_REQUESTS &&
	       ctx->refusal != REFUSAL_CLIENT_BUDGET &&
	       ctx->verdict.limit.reset_s > LONGEST_RETRY_WAIT_S;
}

/* Returns whether the backend's own limit will stop the caller before the gateway's. The headers
 * of a cached response are out of date. */
static bool backend_limit_is_nearer(const ngx_http_request_t *r, const struct verdict_limit *l)
{
	if (!r->upstream || r->cached || r->err_status != 0)
		return false;
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && limit_header_remaining(span_of_ngx(&h->key),
					    span_of_ngx(&h->value)) < l->remaining)
			return true;
	return r->headers_out.status == NGX_HTTP_TOO_MANY_REQUESTS;
}

/* Replaces all RateLimit headers, so that those of two limits are never mixed. */
static bool limit_headers_set(ngx_http_request_t *r, struct ctx *ctx, const struct verdict_limit *l)
{
	header_foreach (h, &r->headers_out.headers)
		if (header_is_of_limit(span_of_ngx(&h->key)))
			response_header_remove(&r->headers_out, h);
	return number_header_set(r, ctx, "RateLimit-Limit", l->count) &&
	       number_header_set(r, ctx, "RateLimit-Remaining", l->remaining) &&
	       number_header_set(r, ctx, "RateLimit-Reset", l->reset_s);
}

/* Gives a 5xx back before the caller sees it, so that the headers and the next call find the quota
 * restored. log_request decides if a hook can still change a backend's status, and if a gRPC
 * call may have reached its deadline. */
static ngx_int_t failure_refund(ngx_http_request_t *r, struct ctx *ctx)
{
	if (ctx->is_grpc && r->upstream)
		return NGX_OK;
	if (r->err_status != 0)
		counters_refund(r, ctx, r->err_status);
	else if (!feature_is_on(apim_of(r), FEATURE_HOOKS))
		counters_refund(r, ctx, r->headers_out.status);
	return NGX_OK;
}

/* Adds Retry-After to temporary refusals, and the RateLimit headers if they are enabled. */
static ngx_int_t limit_headers_add(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct verdict_limit *l = &ctx->verdict.limit;

	if (ctx->refusal == REFUSAL_CLIENT_BUDGET || ctx->refusal == REFUSAL_UNAVAILABLE ||
		ctx->refusal == REFUSAL_OVERLOADED || ctx->refusal == REFUSAL_NO_PLAN ||
		ctx->refusal == REFUSAL_REVOCATIONS_NOT_LOADED)
		return number_header_set(r, ctx, "Retry-After", RETRY_AFTER_S) ? NGX_OK : NGX_ERROR;
	if (refusals[ctx->refusal].status == NGX_HTTP_TOO_MANY_REQUESTS &&
		!number_header_set(r, ctx, "Retry-After", l->reset_s))
		return NGX_ERROR;
	if (retry_is_futile(ctx) && !response_header_set(r, "X-Should-Retry", span_of("false")))
		return NGX_ERROR;
	if (ctx->verdict.cost && ctx->verdict.cost->shown.count > 0)
		l = &ctx->verdict.cost->shown;
	if (l->count == 0 ||
		!(apim_of(r)->contract->limit_headers || ctx->verdict.has_planned_consumer))
		return NGX_OK;
	ctx->has_limit_headers = backend_limit_is_nearer(r, l) || limit_headers_set(r, ctx, l);
	return ctx->has_limit_headers ? NGX_OK : NGX_ERROR;
}

/* A backend that leaves a download to its proxy sends no body, often without declaring a length.
 * The caller would save an empty file. */
static ngx_int_t accel_redirect_refuse(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!r->upstream->headers_in.x_accel_redirect || r->headers_out.content_length_n > 0 ||
		r->headers_out.status >= NGX_HTTP_SPECIAL_RESPONSE)
		return NGX_OK;
	return response_refuse(ctx, REFUSAL_ACCEL_REDIRECT,
		"the gateway does not follow X-Accel-Redirect: let the backend send the file itself");
}

/* Removes the headers that the backend's Connection names (RFC 9110, 7.6.1). HTTP/2 clients refuse
 * a response with Upgrade, but status 426 requires that header in HTTP/1. */
static ngx_int_t hop_by_hop_remove(ngx_http_request_t *r, struct ctx *ctx UNUSED)
{
	const ngx_table_elt_t *connection = r->upstream->headers_in.connection;

	if (!connection || span_is(span_of_ngx(&connection->value), "keep-alive") ||
		(r->headers_out.status == 426 && !r->stream))
		return NGX_OK;
	header_foreach (h, &r->headers_out.headers)
		if (header_name_is_listed(span_of_ngx(&h->key), span_of_ngx(&connection->value)))
			response_header_remove(&r->headers_out, h);
	return NGX_OK;
}

static bool path_is_of_neighbour(void *arg, struct span path)
{
	const struct ctx *ctx = arg;
	const struct apim_member *member =
		member_routes_find(ctx->arena, request_host(ctx->request), path);

	return member && member != ctx->apim->member;
}

static struct public_site site_of(struct ctx *ctx)
{
	return (struct public_site){ request_host(ctx->request), path_is_of_neighbour, ctx };
}

static ngx_int_t location_rewrite(ngx_http_request_t *r, struct ctx *ctx)
{
	ngx_table_elt_t *h =
		r->upstream->headers_in.location ? response_header(r, "location") : NULL;

	if (!h)
		return NGX_OK;
	const struct public_site site = site_of(ctx);
	struct span url = core_redirect(apim_of(r)->core, ctx->arena, &ctx->verdict, &site,
		(unsigned int)r->headers_out.status, span_of_ngx(&h->value));

	if (core_redirect_hides_health(ctx->arena, &ctx->verdict, site.host, url))
		return response_refuse(ctx, REFUSAL_HEALTH_REDIRECT,
			"the gateway answers /health/ itself: add a route or rule for only GET /health, with backendPath: /health/");
	if (ctx->is_https)
		url = core_redirect_keep_https(ctx->arena, &ctx->verdict, site.host, url);
	h->value = span_to_ngx(url);
	compat_location_keep_relative(r);
	return NGX_OK;
}

static ngx_int_t links_rewrite(ngx_http_request_t *r, struct ctx *ctx)
{
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, "link")) {
			const struct public_site site = site_of(ctx);

			h->value = span_to_ngx(core_redirect_links(apim_of(r)->core, ctx->arena,
				&ctx->verdict, &site, span_of_ngx(&h->value)));
		}
	return NGX_OK;
}

static ngx_int_t cookies_rewrite(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!verdict_traffic(&ctx->verdict)->rewrites_cookie_paths)
		return NGX_OK;
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, "set-cookie"))
			h->value = span_to_ngx(core_redirect_cookie(
				ctx->arena, &ctx->verdict, ctx->target, span_of_ngx(&h->value)));
	return NGX_OK;
}

static void backend_id_record(struct ctx *ctx, struct span id)
{
	const struct span earlier = ctx->backend_id;

	if (id.n == ctx->id.n && memcmp(id.at, ctx->id.at, id.n) == 0)
		return;
	ctx->backend_id = earlier.n == 0 ? id
					 : span_of(arena_printf(ctx->arena, "%.*s, %.*s",
						   (int)ngx_min(earlier.n, LONGEST_LOGGED_IDS),
						   earlier.at, (int)id.n, id.at));
}

/* Adds X-Request-ID. If the backend has sent its own, that is kept and recorded for the log. The ID
 * in a cached response is replaced, because it belongs to an earlier call. */
static ngx_int_t request_id_add(ngx_http_request_t *r, struct ctx *ctx)
{
	bool has_id = false;

	header_foreach (h, &r->headers_out.headers) {
		if (!header_is(h, "x-request-id") || h->hash == 0)
			continue;
		has_id = !r->cached;
		if (has_id)
			backend_id_record(ctx, span_of_ngx(&h->value));
		else
			response_header_remove(&r->headers_out, h);
	}
	return has_id || response_header_push(r, "X-Request-ID", ctx->id) ? NGX_OK : NGX_ERROR;
}

/* Returns the names of the gateway's own headers that a browser's scripts may read. */
static struct span cors_exposed(const ngx_http_request_t *r, const struct ctx *ctx)
{
	const char *names = "X-Request-ID";

	if (ctx->verdict.cors.origin.n == 0)
		return span_of("");
	if (ctx->has_limit_headers)
		names = "X-Request-ID, Retry-After, RateLimit-Limit, RateLimit-Remaining, RateLimit-Reset, RateLimit, RateLimit-Policy";
	else if (r->headers_out.status == NGX_HTTP_TOO_MANY_REQUESTS ||
		 ctx->refusal == REFUSAL_CIRCUIT_OPEN)
		names = "X-Request-ID, Retry-After";
	if (retry_is_futile(ctx))
		names = arena_printf(ctx->arena, "%s, X-Should-Retry", names);
	return span_of(names);
}

static bool refusal_precedes_routing(const struct ctx *ctx)
{
	return ctx->refusal && ctx->refusal != REFUSAL_NO_BASE_PATH && !ctx->verdict.api;
}

/* Adds the CORS headers. They replace the backend's, because browsers reject duplicates. */
static ngx_int_t cors_add(ngx_http_request_t *r, struct ctx *ctx)
{
	struct cors *c = &ctx->verdict.cors;
	bool ok;

	if (refusal_precedes_routing(ctx) && !apim_location_of(r)->port80) {
		const struct core_request request = {
			.target = request_target(r), .header = header_find, .arg = r
		};

		core_cors_unrouted(ctx->apim->core, ctx->arena, &request, c);
	}
	if (!c->is_on)
		return NGX_OK;
	header_foreach (h, &r->headers_out.headers)
		if (span_starts_nocase(span_of_ngx(&h->key), "access-control-") &&
			!header_is(h, "access-control-expose-headers"))
			h->hash = 0; /* not sent */
	/* response_header_add skips a header whose value is empty. */
	ok = response_header_add(r, "Vary", span_of("Origin")) &&
	     response_header_add(r, "Access-Control-Allow-Origin", c->origin) &&
	     response_header_add(r, "Access-Control-Allow-Credentials",
		     span_of(c->credentials ? "true" : "")) &&
	     response_header_add(r, "Access-Control-Allow-Methods", c->methods) &&
	     response_header_add(r, "Access-Control-Allow-Headers", c->headers) &&
	     response_header_add(r, "Access-Control-Max-Age", span_of(c->max_age)) &&
	     response_header_add(r, "Access-Control-Expose-Headers", span_of(c->exposed)) &&
	     response_header_add(r, "Access-Control-Expose-Headers", cors_exposed(r, ctx));
	return ok ? NGX_OK : NGX_ERROR;
}

/* Adds Deprecation (RFC 9745) and Sunset (RFC 8594). A backend's own header is kept, because it
 * describes one resource and is more exact. */
static ngx_int_t deprecation_add(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct contract_api *api = ctx->verdict.api;
	const struct deprecation *d = api ? core_deprecation(apim_of(r)->core, api) : NULL;
	char *text;

	if (!d)
		return NGX_OK;
	text = arena_printf(ctx->arena, "@%lld", (long long)d->since_s);
	if (!response_header(r, "deprecation") &&
		!response_header_add(r, "Deprecation", span_of(text)))
		return NGX_ERROR;
	if (d->sunset_s == 0 || response_header(r, "sunset"))
		return NGX_OK;
	text = arena_alloc(ctx->arena, sizeof("Mon, 28 Sep 1970 06:00:00 GMT"));
	(void)ngx_http_time((u_char *)text, (time_t)d->sunset_s);
	return response_header_add(r, "Sunset", span_of(text)) ? NGX_OK : NGX_ERROR;
}

/* Returns the rule for Cache-Control if it would let caches keep this error, or else NULL. */
static const struct answer_header *rule_for_successes(
	const ngx_http_request_t *r, const struct header_rules *rules)
{
	for (size_t i = 0; r->headers_out.status >= NGX_HTTP_BAD_REQUEST && i < rules->n_set; i++)
		if (str_eq_nocase(rules->set[i].name, "cache-control") &&
			!cache_control_forbids_reuse(span_of(rules->set[i].value)))
			return &rules->set[i];
	return NULL;
}

/* Applies the rules for response headers. It runs after the cache and the hooks, which see
 * the backend's own headers. */
static ngx_int_t header_rules_apply(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct contract_api *api = ctx_response_api(ctx);
	const struct contract_operation *op = ctx->verdict.operation;

	if (!api)
		return NGX_OK;
	const struct header_rules *rules = (op ? op->traffic : &api->traffic)->response_headers;

	if (!rules)
		return NGX_OK;
	const struct answer_header *skipped = rule_for_successes(r, rules);

	header_foreach (h, &r->headers_out.headers)
		if (header_rules_replace(rules, span_of_ngx(&h->key)) &&
			!(skipped && header_is(h, skipped->name)))
			response_header_remove(&r->headers_out, h);
	for (size_t i = 0; i < rules->n_set; i++)
		if (&rules->set[i] != skipped &&
			!response_header_push(r, rules->set[i].name, span_of(rules->set[i].value)))
			return NGX_ERROR;
	return NGX_OK;
}

/* Adds X-Apim-Revision. /health reports the revision only in this header, because load balancers
 * compare its body. */
static ngx_int_t revision_add(ngx_http_request_t *r, struct ctx *ctx)
{
	const struct apim *m = apim_of(r);

	/* By default, only requests for health, metrics or /stage (is_quiet) get the header. */
	if (!ctx->is_quiet && m->revision_everywhere != 1)
		return NGX_OK;
	return response_header_set(r, "X-Apim-Revision", span_of_ngx(&m->revision)) ? NGX_OK
										    : NGX_ERROR;
}

static ngx_int_t server_hide(ngx_http_request_t *r, struct ctx *ctx UNUSED)
{
	compat_server_header_hide(r);
	return NGX_OK;
}

/* Turns off keep-alive while the gateway drains or the worker exits, so that clients reconnect
 * elsewhere. */
static ngx_int_t connection_drain(ngx_http_request_t *r, struct ctx *ctx)
{
	const bool is_leaving = ngx_exiting || ctx->apim->member->is_leaving;

	if (is_leaving || apim_is_draining(apim_of(r)))
		r->keepalive = 0;
	/* nginx closes the connection after an unfinished upload, and after a filter's error.
	 * Without "Connection: close", the client would lose its next request. */
	if (r->reading_body || r->filter_finalize)
		r->keepalive = 0;
	/* On HTTP/2, make the connection's next request trigger a GOAWAY. Before a reload, clients
	 * would only reconnect to the old workers, so drain.c sends GOAWAY when those exit. */
	if (r->stream && (is_leaving || apim_is_ending(apim_of(r))))
		compat_http2_end_after_next_request(compat_client_connection(r));
	return NGX_OK;
}

/* A response without a call, such as a refusal, is pending until the client has taken it. The
 * stream is reset if such responses pile up beyond the share of the client's address. */
static ngx_int_t response_charge(ngx_http_request_t *r, struct ctx *ctx)
{
	if (call_is_open(ctx)) {
		if (ctx->verdict.kind == VERDICT_ANSWER)
			pending_release(ctx);
		return NGX_OK;
	}
	compat_http2_body_discard(r);
	return budget_charge_pending(ctx) || !calls_responses_pile_up(ctx) ? NGX_OK : NGX_ERROR;
}

/* Runs the remaining steps of a response that was held, and sends its whole body. */
static ngx_int_t response_release(ngx_http_request_t *r, struct ctx *ctx, struct span body);

static ngx_int_t buffer_begin(ngx_http_request_t *r, struct ctx *ctx)
{
	return response_buffer_begin(r, ctx, response_release);
}

enum scope {
	ALL,
	BACKENDS, /* responses of backends, cached ones too */
};

/* A step returns NGX_OK to continue. If it returns an HTTP status, nginx makes an error response,
 * which goes through the steps from the top. */
static const struct {
	ngx_int_t (*run)(ngx_http_request_t *r, struct ctx *ctx);
	enum scope scope;
} steps[] = {
	{ http09_refuse, ALL },
	{ error_replace, ALL },
	{ failure_refund, ALL },
	{ limit_headers_add, ALL },
	{ upstream_complete_refusal, ALL },
	{ delivery_continue, BACKENDS },
	{ accel_redirect_refuse, BACKENDS },
	{ meter_begin, BACKENDS },
	{ cache_apply, BACKENDS },
	{ hop_by_hop_remove, BACKENDS },
	{ location_rewrite, BACKENDS },
	{ links_rewrite, BACKENDS },
	{ cookies_rewrite, BACKENDS },
	{ buffer_begin, BACKENDS }, /* hooks and validation; may hold the response */
	{ request_id_add, ALL },
	{ cors_add, ALL },
	{ deprecation_add, ALL },
	{ header_rules_apply, ALL },
	{ authorization_add_cookies,
		ALL }, /* after the cache and the hooks, which must not see them */
	{ upstream_add_cookie, ALL },
	{ compression_choose, ALL },
	{ revision_add, ALL },
	{ grpc_answer, ALL },
	{ server_hide, ALL },
	{ connection_drain, ALL },
	{ response_charge, ALL },
	{ unread_body_slice, ALL },
};

static ngx_int_t steps_run(ngx_http_request_t *r, struct ctx *ctx)
{
	const bool is_from_backend = ctx->verdict.kind == VERDICT_FORWARD && r->upstream &&
				     r->err_status == 0 && r->headers_out.status >= NGX_HTTP_OK;

	/* Unrolled, the loop calls each step directly. */
#pragma GCC unroll 64
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		if (i < ctx->response_step || (!is_from_backend && steps[i].scope == BACKENDS))
			continue;
		ctx->response_step = i + 1;
		const ngx_int_t rc = steps[i].run(r, ctx);

		/* NGX_DONE means that the step holds the response back, which is not an error. */
		if (rc != NGX_OK)
			return rc == NGX_DONE ? NGX_OK : rc;
	}
	return next_header(r);
}

static ngx_int_t response_release(ngx_http_request_t *r, struct ctx *ctx, struct span body)
{
	return response_body_release(r, steps_run(r, ctx), body);
}

static ngx_int_t response_header_filter(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_ensure(r);

	if (!ctx)
		return NGX_ERROR;
	if (ctx->id.n == 0) /* the request has not reached the steps of request.c */
		ctx->id = request_id(r, ctx->arena);
	ctx->response_step = 0;
	return steps_run(r, ctx);
}

void response_init(void)
{
	next_header = ngx_http_top_header_filter;
	ngx_http_top_header_filter = response_header_filter;
	response_body_init();
}
