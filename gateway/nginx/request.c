#include "gateway/nginx/request.h"

#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/fault.h"
#include "gateway/core/validate/body.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/grpc.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/response.h"
#include "gateway/nginx/telemetry/trace.h"
#include "gateway/nginx/wait.h"

enum {
	SPARE_ARENAS = 64,
	MAX_ID = 64,
};

/* Arenas of finished requests, emptied, for the next ones. A worker has one thread. */
static struct arena *spare[SPARE_ARENAS];
static size_t n_spare;

static struct arena *arena_take(void)
{
	return n_spare > 0 ? spare[--n_spare] : arena_new();
}

static void arena_give(struct arena *a)
{
	if (a && n_spare < SPARE_ARENAS) {
		arena_reset(a);
		spare[n_spare++] = a;
		return;
	}
	arena_free(a);
}

void request_worker_exit(void)
{
	while (n_spare > 0)
		arena_free(spare[--n_spare]);
}

static void release(void *data)
{
	struct ctx *ctx = data;

	if (ctx->is_waiting) {
		ngx_queue_remove(&ctx->waiting); /* a macro of several statements */
	}
	budget_cancel(&ctx->login);
	budget_cancel(&ctx->refusal_claim);
	budget_cancel(&ctx->hook);
	validation_release(ctx);
	upstream_release(ctx);
	body_release(ctx);
	arena_give(ctx->arena);
}

struct ctx *ctx_get(const ngx_http_request_t *r)
{
	struct ctx *ctx = ngx_http_get_module_ctx(r, ngx_http_apim_module);

	/* A named location or an error in a filter empties the place; the clean-up stays. */
	return ctx || !r->pool ? ctx : pool_find(r->pool, release);
}

struct ctx *ctx_ensure(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);
	ngx_pool_cleanup_t *cleanup;

	if (ctx)
		return ctx;
	ctx = ngx_pcalloc(r->pool, sizeof(*ctx));
	cleanup = ngx_pool_cleanup_add(r->pool, 0);
	if (!ctx || !cleanup)
		return NULL;
	ctx->request = r;
	ctx->arena = arena_take();
	cleanup->handler = release;
	cleanup->data = ctx;
	ngx_http_set_ctx(r, ctx, ngx_http_apim_module);
	return ctx;
}

struct span request_target(const ngx_http_request_t *r)
{
	const struct ctx *ctx = ctx_get(r);
	const ngx_str_t *s = ctx && ctx->sent_target.data ? &ctx->sent_target : &r->unparsed_uri;

	return (struct span){ (const char *)s->data, s->len };
}

/* ---- waiting ---- */

void request_wait(struct ctx *ctx, ngx_queue_t *queue)
{
	ngx_queue_init(&ctx->waiting);
	if (queue) {
		ngx_queue_insert_tail(queue, &ctx->waiting);
	}
	ctx->is_waiting = true;
}

void request_resume(void *waiting)
{
	struct ctx *ctx = waiting;
	ngx_http_request_t *r = ctx->request;
	ngx_connection_t *c = r->connection;

	ngx_queue_remove(&ctx->waiting);
	ctx->is_waiting = false;
	ngx_http_set_log_request(c->log, r);
	ngx_http_core_run_phases(r);
	ngx_http_run_posted_requests(c);
}

void request_resume_all(ngx_queue_t *queue)
{
	ngx_queue_t resumed; /* apart, since a request may wait again */

	if (ngx_queue_empty(queue))
		return;
	ngx_queue_init(&resumed);
	ngx_queue_add(&resumed, queue);
	ngx_queue_init(queue);
	while (!ngx_queue_empty(&resumed))
		request_resume(ngx_queue_data(ngx_queue_head(&resumed), struct ctx, waiting));
}

bool request_may_spend(struct ctx *ctx, struct budget_claim *claim, enum budget_kind kind)
{
	claim->resume = request_resume;
	claim->arg = ctx;
	if (budget_claim(apim_of(ctx->request), ctx->client, kind, claim))
		return true;
	if (claim->state == CLAIM_WAITING)
		request_wait(ctx, NULL);
	return false;
}

/* ---- the request's id ---- */

/* splitmix64: ids have to differ, not to be secret. */
uint64_t request_random(void)
{
	static uint64_t state;
	uint64_t x;

	if (state == 0 && RAND_bytes((unsigned char *)&state, sizeof(state)) != 1)
		state = (uint64_t)ngx_pid << 32 ^ (uint64_t)ngx_time();
	state += UINT64_C(0x9e3779b97f4a7c15);
	x = state;
	x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
	return x ^ x >> 31;
}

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

static struct span random_id(struct arena *a)
{
	static const char digits[] = "0123456789abcdef";
	char *id = arena_alloc(a, 32 + 1);

	for (size_t i = 0; i < 32;)
		for (uint64_t x = request_random(), k = 0; k < 16; k++, x >>= 4)
			id[i++] = digits[x & 15];
	return (struct span){ id, 32 };
}

/* The client's X-Request-ID when it is harmless, else 32 random digits. */
static struct span request_id(ngx_http_request_t *r, struct arena *a)
{
	struct span sent;
	size_t n;

	if (header_find(r, "x-request-id", &sent, &n) && n == 1 && is_plain(sent))
		return sent;
	return random_id(a);
}

/* ---- steps ---- */

static const struct apim_location *location_of(ngx_http_request_t *r)
{
	return ngx_http_get_module_loc_conf(r, ngx_http_apim_module);
}

ngx_int_t request_fail(struct ctx *ctx, enum refusal_id refusal)
{
	fault_set(ctx->arena, refusal, &ctx->verdict);
	ctx->request->content_handler = response_send_verdict;
	return NGX_DECLINED;
}

static ngx_int_t verdict_follow(struct ctx *ctx)
{
	switch (ctx->verdict.kind) {
	case VERDICT_FORWARD:
	case VERDICT_RELAY:
		return NGX_OK;
	case VERDICT_WAIT:
		return wait_begin(ctx, &ctx->verdict.wait);
	case VERDICT_HEALTH:
		ctx->request->content_handler = apim_health;
		return NGX_DECLINED;
	case VERDICT_ANSWER:
		break;
	}
	ctx->request->content_handler = response_send_verdict;
	return NGX_DECLINED;
}

static ngx_int_t request_begin(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	ctx->http_version = r->http_version;
	ctx->id = request_id(r, ctx->arena);
	ctx->client = client_address(r, ctx->arena);
	if (m->contract->caches_responses)
		ctx->forwarded_for = header_list(r, ctx->arena, "x-forwarded-for");
	ctx->is_grpc = grpc_is_call(r);
	ctx->trace = trace_begin(r, m, ctx->arena);
	return headers_fit(r, m) ? NGX_OK : request_fail(ctx, REFUSAL_HEADERS_TOO_LARGE);
}

static struct core_request request_describe(ngx_http_request_t *r, struct ctx *ctx)
{
	return (struct core_request){
		.method = method_parse((const char *)r->method_name.data, r->method_name.len),
		.method_name = span_of_ngx(&r->method_name),
		.target = span_of_ngx(&r->unparsed_uri),
		.header = header_find,
		.poll = wait_poll,
		.arg = r,
		.is_tls = client_is_tls(r),
		.is_for_key_manager = location_of(r)->tokens,
		.client_is_verified = client_is_verified(r),
		.client = ctx->client,
		.now_s = ngx_time(),
		.body = ctx->is_read ? &ctx->body : NULL,
		.is_stream = ctx->is_grpc,
	};
}

/* The client's budget is refunded unless its login has failed, or may still fail. */
static bool login_is_refunded(const struct verdict *v)
{
	const struct refusal_row *row = &refusals[v->refusal];

	if (v->has_wrong_header)
		return false;
	if (v->kind == VERDICT_WAIT)
		return v->wait.kind != WAIT_INTROSPECTION && v->wait.kind != WAIT_ISSUER_KEYS;
	return row->rank == RANK_NONE || row->status == NGX_HTTP_FORBIDDEN;
}

static ngx_int_t request_decide(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	const struct core_request request = request_describe(r, ctx);

	core_decide(m->core, ctx->arena, &request, &ctx->verdict);
	counters_complain(r, m);
	if (login_is_refunded(&ctx->verdict))
		budget_settle(&ctx->login, 0);
	return verdict_follow(ctx);
}

static ngx_int_t request_set_headers(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	struct verdict *v = &ctx->verdict;

	/* Not if the caller's token brings a JWT for the backend itself. */
	if (m->assertions && v->backend_jwt.n == 0 && v->token.n + v->subject.n > 0 &&
		!assertion_for(m->assertions, ctx->arena, v, ngx_time(), &v->backend_jwt))
		return request_fail(ctx, REFUSAL_NO_BACKEND_JWT_KEY);
	ctx->is_websocket = v->kind == VERDICT_FORWARD && header_asks_for_websocket(r, ctx->arena);
	if (!ctx->is_websocket)
		r->headers_in.upgrade = NULL; /* a backend that switches anyway is not followed */
	return headers_strip(r, m, ctx) ? NGX_OK : NGX_HTTP_INTERNAL_SERVER_ERROR;
}

/* A hook that runs out of time costs a unit for each millisecond. */
static ngx_int_t request_run_hooks(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	ngx_int_t rc;

	if (!ctx->verdict.api->hooks.request && !ctx->verdict.operation->hooks.request)
		return NGX_OK;
	if (!request_may_spend(ctx, &ctx->hook, BUDGET_HOOK))
		return wait_for_budget(ctx, NULL);
	rc = hook_request(r, m, ctx);
	budget_settle(&ctx->hook, 0);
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
	{ upstream_select, false },
	{ request_choose_location, false },
};

ngx_int_t request_access(ngx_http_request_t *r)
{
	struct apim *m = apim_of(r);
	struct ctx *ctx = ctx_ensure(r);

	if (!ctx || !location_of(r)->gateway)
		return ctx ? NGX_DECLINED : NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (ctx->is_waiting)
		return NGX_AGAIN;
	while (ctx->step < ARRAY_LEN(steps)) {
		ngx_int_t rc = NGX_OK;

		if (!steps[ctx->step].needs_hooks || (m->hooks && ctx->verdict.operation))
			rc = steps[ctx->step].run(r, m, ctx);
		if (rc != NGX_OK && rc != NGX_DECLINED)
			return rc;
		ctx->step = rc == NGX_OK ? ctx->step + 1 : ARRAY_LEN(steps);
	}
	/* A refusal is sent in any case, but late: that slows a client which waits for it. */
	if (refusals[ctx->verdict.refusal].status / 100 == 4)
		(void)request_may_spend(ctx, &ctx->refusal_claim, BUDGET_REFUSAL);
	else if (ctx->verdict.kind != VERDICT_HEALTH)
		client_refund_handshake(r);
	return ctx->is_waiting ? NGX_AGAIN : NGX_OK;
}
