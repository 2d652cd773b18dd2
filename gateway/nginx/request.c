#include "gateway/nginx/request.h"

#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/origin.h"
#include "gateway/core/port80.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/compression.h"
#include "gateway/nginx/body/hold.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/mcp.h"
#include "gateway/nginx/body/override_search.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/health.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/meter.h"
#include "gateway/nginx/overload/calls.h"
#include "gateway/nginx/overload/pending.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/forward_headers.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/series.h"
#include "gateway/nginx/telemetry/trace.h"
#include "gateway/nginx/variable.h"
#include "gateway/nginx/wait.h"

enum {
	MAX_ID = 64,
};

/* ---- the request's id ---- */

static bool is_plain(struct span s)
{
	for (size_t i = 0; i < s.n; i++) {
		unsigned char c = (unsigned char)s.at[i];
		bool is_letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';

		if (!is_letter && !(c >= '0' && c <= '9') && c != '-' && c != '_' && c != '.')
			return false;
	}
	return s.n > 0 && s.n <= MAX_ID;
}

/* Turns the low four bits of each byte into a hexadecimal digit, for eight bytes at once. */
static uint64_t word_to_hex(uint64_t x)
{
	const uint64_t ones = UINT64_C(0x0101010101010101);
	const uint64_t values = x & ones * 15;
	const uint64_t letters = (values + ones * 6) >> 4 & ones; /* 1 for each value above 9 */

	return values + ones * '0' + letters * ('a' - '9' - 1);
}

static struct span random_id(struct arena *a)
{
	char *id = arena_alloc(a, 32 + 1);

	for (char *half = id; half < id + 32; half += 16) {
		const uint64_t x = request_random();
		const uint64_t digits[] = { word_to_hex(x), word_to_hex(x >> 4) };

		memcpy(half, digits, sizeof(digits));
	}
	return (struct span){ id, 32 };
}

struct span request_id(ngx_http_request_t *r, struct arena *a)
{
	struct span sent;
	size_t n;

	if (header_find(r, "x-request-id", &sent, &n) && n == 1 && is_plain(sent))
		return sent;
	return random_id(a);
}

/* ---- steps ---- */

/* Returns whether the request has to wait before its caller is authenticated and authorized. That
 * includes logins at the key manager, and MCP messages, which have no operation yet. */
static bool verdict_is_pending(const struct verdict *v)
{
	if (v->kind != VERDICT_WAIT)
		return v->kind == VERDICT_RELAY;
	return !v->operation || v->wait.kind == WAIT_LOGIN_BUDGET ||
	       v->wait.kind == WAIT_ISSUER_KEYS || v->wait.kind == WAIT_INTROSPECTION ||
	       v->wait.kind == WAIT_AUTHORIZATION;
}

/* Returns whether there is room for a request that waits or is relayed. */
static bool wait_admit(struct ctx *ctx)
{
	if (!verdict_is_pending(&ctx->verdict)) {
		pending_release(ctx);
	} else if (!budget_charge_pending(ctx)) {
		workers_record_shed(SHED_REFUSED);
		return false;
	}
	return call_admit(ctx, NO_OPERATION);
}

static ngx_int_t verdict_follow(struct ctx *ctx)
{
	switch (ctx->verdict.kind) {
	case VERDICT_FORWARD:
		pending_release(ctx);
		return NGX_OK;
	case VERDICT_RELAY:
		return wait_admit(ctx) ? NGX_OK : request_fail(ctx, REFUSAL_OVERLOADED);
	case VERDICT_WAIT:
		if (!wait_admit(ctx))
			return request_fail(ctx, REFUSAL_OVERLOADED);
		return wait_begin(ctx, &ctx->verdict.wait);
	case VERDICT_HEALTH:
		ctx->request->content_handler = health_handler;
		return NGX_DECLINED;
	case VERDICT_TOOL_CALL: /* request_decide has decided again */
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	case VERDICT_ANSWER:
		break;
	}
	ctx->request->content_handler = response_send_verdict;
	return NGX_DECLINED;
}

/* Makes the verdict of a request that a shared gateway answers itself. Returns false if it is left
 * to the default member, which also redirects to HTTPS first. */
static bool unserved_decide(struct ctx *ctx)
{
	const struct host_selection *s = &ctx->selection;

	if (s->member) {
		fault_set(ctx->arena, REFUSAL_UNAVAILABLE, &ctx->verdict);
	} else if (s->is_malformed) {
		fault_describe(ctx->arena, REFUSAL_MALFORMED_REQUEST,
			"The Host header is malformed, or the target names another host",
			&ctx->verdict);
		ctx->verdict.reason = "malformed host";
	} else if (s->redirect_to && !ctx->lacks_https) {
		const struct origin to = { span_of(ctx->is_https ? "https" : "http"),
			span_of(s->redirect_to), s->port };

		fault_redirect(ctx->arena, &to, request_target(ctx->request), &ctx->verdict);
		ctx->verdict.reason = "redirected to another host";
	} else {
		return false;
	}
	return true;
}

/* Changes the header itself, so that guards, hooks, the cache and the backend see the same host. */
static void host_replace(ngx_http_request_t *r, struct ctx *ctx)
{
	ctx->called_host = request_host(r);
	if (r->headers_in.host)
		r->headers_in.host->value =
			span_to_ngx(host_to_pass_on(ctx->arena, &ctx->selection, ctx->called_host));
}

static ngx_int_t request_begin(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const bool fits = headers_fit(r, m, &ctx->head_bytes);
	const enum transport reported = client_reported_transport(r, ctx->arena);
	struct span forwarded_for;

	revocation_files_catch_up(m);
	compat_http2_batch_writes(r);
	ctx->http_version = r->http_version;
	ctx->id = request_id(r, ctx->arena);
	ctx->client = client_address(r, ctx->arena, &forwarded_for);
	ctx->is_https = reported == TRANSPORT_BOTH ? client_is_tls(r) : reported == TRANSPORT_HTTPS;
	ctx->lacks_https = reported == TRANSPORT_HTTP && apim_root_of(r)->requires_https;
	variable_set_forwarded_for(r, forwarded_for);
	host_replace(r, ctx);
	if (m->contract->compresses)
		compression_restore_etags(r, ctx);
	/* Before all guards, but a client must not remove its proxy's X-Forwarded-For. */
	if (fits && !(headers_drop_hop_by_hop(r, ctx->arena) && headers_drop_identity(r)))
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	ctx->is_grpc = grpc_is_call(r);
	trace_begin(r, m, ctx);
	if (!m->member->name && unserved_decide(ctx))
		return verdict_follow(ctx);
	return fits ? NGX_OK : request_fail(ctx, REFUSAL_HEADERS_TOO_LARGE);
}

static bool request_admit(void *request, const struct contract_operation *operation)
{
	struct ctx *ctx = ctx_get(request);

	return call_admit(ctx, series_of(ctx->apim)->operations[operation->number]->operation.id);
}

static struct core_request request_describe(ngx_http_request_t *r, struct ctx *ctx)
{
	return (struct core_request){
		.method = method_parse((const char *)r->method_name.data, r->method_name.len),
		.method_name = span_of_ngx(&r->method_name),
		.target = span_of_ngx(&r->unparsed_uri),
		.called_host = ctx->called_host,
		.header = header_find,
		.headers = headers_collect,
		.poll = wait_poll,
		.admit = request_admit,
		.thumbprint = client_thumbprint,
		.arg = r,
		.is_tls = client_is_tls(r),
		.is_https = ctx->is_https,
		.lacks_https = ctx->lacks_https,
		.is_for_key_manager = apim_location_of(r)->tokens,
		.client_is_verified = client_is_verified(r),
		.client = ctx->client,
		.peer = apim_root_of(r)->checks_peer ? span_of_ngx(&r->connection->addr_text)
						     : span_of(""),
		.id = ctx->id,
		.now_s = ngx_time(),
		.content_length = r->headers_in.content_length_n,
		.body = ctx->is_read ? &ctx->body : NULL,
		.early_body = compat_request_body_peek(r),
		.body_length =
			r->headers_in.chunked ? -1 : ngx_max(r->headers_in.content_length_n, 0),
		.is_stream = ctx->is_grpc,
		.is_websocket = header_asks_for_websocket(r, ctx->arena),
		.mcp = ctx->mcp,
	};
}

/* The client's budget is refunded unless its login has failed, or may still fail. */
static bool login_is_refunded(const struct verdict *v)
{
	const struct refusal_row *row = &refusals[v->refusal];

	if (v->refusal == REFUSAL_REVOCATIONS_NOT_LOADED) /* the credentials are genuine */
		return true;
	if (v->has_wrong_header)
		return false;
	if (v->kind == VERDICT_WAIT)
		return v->wait.kind != WAIT_INTROSPECTION && v->wait.kind != WAIT_ISSUER_KEYS;
	return row->rank == RANK_NONE || row->status == NGX_HTTP_FORBIDDEN;
}

static ngx_int_t request_decide(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const struct core_request request = request_describe(r, ctx);
	const struct port80 *port80 = apim_location_of(r)->port80;

	if (port80)
		port80_decide(port80, ctx->arena, &request, &ctx->verdict);
	else
		core_decide(m->core, ctx->arena, &request, &ctx->verdict);
	ctx->mcp = ctx->verdict.mcp;
	if (ctx->mcp && !mcp_verdict_apply(r, ctx))
		return request_fail(ctx, REFUSAL_UNAVAILABLE);
	if (ctx->verdict.kind == VERDICT_TOOL_CALL)
		return request_decide(r, m, ctx);
	if (ctx->verdict.operation && method_is_other(ctx->verdict.operation->method))
		compat_request_mark_write(r);
	counters_complain(r, m);
	if (login_is_refunded(&ctx->verdict))
		budget_finish(ctx, BUDGET_LOGIN, 0);
	return verdict_follow(ctx);
}

static ngx_int_t request_set_headers(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	struct verdict *v = &ctx->verdict;

	if (!body_hold_head(ctx))
		return request_fail(ctx, REFUSAL_UNAVAILABLE);
	/* Not if the caller's token brings a JWT for the backend itself. */
	if (m->contract->assertion && v->backend_jwt.n == 0 && v->token.n + v->subject.n > 0 &&
		!assertion_for(
			credential_files_assertions(m), ctx->arena, v, ngx_time(), &v->backend_jwt))
		return request_fail(ctx, REFUSAL_NO_BACKEND_JWT_KEY);
	ctx->is_websocket = v->kind == VERDICT_FORWARD && header_asks_for_websocket(r, ctx->arena);
	if (!ctx->is_websocket)
		compat_request_upgrade_drop(r);
	return headers_strip(r, m, ctx) && (!v->authorization || authorization_set_headers(ctx))
		       ? NGX_OK
		       : NGX_HTTP_INTERNAL_SERVER_ERROR;
}

/* A hook that runs out of time costs a unit for each millisecond. */
static ngx_int_t request_run_hooks(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	ngx_int_t rc;

	if (!ctx->verdict.api->hooks.request && !ctx->verdict.operation->hooks.request)
		return NGX_OK;
	if (!budget_spend(ctx, BUDGET_HOOK))
		return budget_wait(ctx, NULL);
	rc = hook_request(r, m, ctx);
	budget_finish(ctx, BUDGET_HOOK, 0);
	return rc;
}

/* Where hooks saw the body, what the backend would get is validated instead of what was sent. */
static ngx_int_t request_validate_hooked(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const struct core_request request = request_describe(r, ctx);

	ctx->verdict.kind = VERDICT_FORWARD; /* again, after a wait */
	if (body_hooked(&request, &ctx->verdict) == 0 ||
		body_is_as_documented(ctx->arena, m->contract, &request, &ctx->verdict))
		return NGX_OK;
	return verdict_follow(ctx);
}

/* Otherwise the location's proxy_pass sends it. */
static ngx_int_t request_choose_location(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	(void)m;
	if (ctx->verdict.kind == VERDICT_FORWARD && (ctx->is_grpc || cache_has(ctx)))
		r->content_handler = ctx->is_grpc ? grpc_forward : cache_forward;
	return NGX_OK;
}

/* A step returns NGX_OK to go on, NGX_DECLINED when it has set a content handler that responds,
 * NGX_AGAIN or NGX_DONE to be repeated later, or the status of an error. */
static const struct {
	ngx_int_t (*run)(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);
	bool needs_hooks;
} steps[] = {
	{ request_begin, false },
	{ request_decide, false },
	{ request_set_headers, false },
	{ request_run_hooks, true },
	{ request_validate_hooked, true },
	{ override_search_begin, false },
	{ meter_measure_request, false },
	{ hold_await_length, false },
	{ upstream_await_body, false },
	{ upstream_select, false },
	{ request_choose_location, false },
};

/* Runs the remaining steps, and returns the first result other than NGX_OK. */
static ngx_int_t steps_run(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const size_t first = ctx->step;

	/* Unrolled, the loop calls each step directly. */
#pragma GCC unroll 16
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		if (i < first || (steps[i].needs_hooks && !(feature_is_on(m, FEATURE_HOOKS) &&
								  ctx->verdict.operation)))
			continue;
		ctx->step = i;
		const ngx_int_t rc = steps[i].run(r, m, ctx);

		if (rc != NGX_OK)
			return rc;
	}
	return NGX_OK;
}

/* A refusal is sent in any case, but late: that slows a client which waits for it. It is sent at
 * once if the client's address has no room for another waiting request. */
static void refusal_delay(struct ctx *ctx)
{
	compat_http2_body_discard(ctx->request);
	if (budget_charge_pending(ctx))
		(void)budget_spend(ctx, BUDGET_REFUSAL);
}

ngx_int_t request_access(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_ensure(r);
	struct apim *m = apim_of(r);

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (!apim_location_of(r)->gateway)
		return call_answer(ctx) ? NGX_DECLINED : NGX_HTTP_CLOSE;
	if (ctx->is_waiting)
		return NGX_AGAIN;
	const ngx_int_t rc = steps_run(r, m, ctx);

	if (rc != NGX_OK && rc != NGX_DECLINED)
		return rc;
	ctx->step = ARRAY_LEN(steps);
	if (!ctx->target && !call_answer(ctx))
		return NGX_HTTP_CLOSE;
	if (refusals[ctx->verdict.refusal].status / 100 == 4)
		refusal_delay(ctx);
	else if (ctx->verdict.kind != VERDICT_HEALTH)
		client_refund_handshake(r);
	return ctx->is_waiting ? NGX_AGAIN : NGX_OK;
}
