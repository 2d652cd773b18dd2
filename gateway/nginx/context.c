#include "gateway/nginx/context.h"

#include "gateway/nginx/revision/members.h"

enum {
	SPARE_ARENAS = 64,
};

/* The emptied arenas of finished requests, kept for reuse. Only the event loop uses them, so they
 * need no lock. */
static struct arena *spare[SPARE_ARENAS];
static size_t n_spare;

static struct arena *arena_take(void)
{
	return n_spare > 0 ? spare[--n_spare] : arena_new();
}

static void arena_recycle(struct arena *a)
{
	if (a && n_spare < SPARE_ARENAS) {
		arena_reset(a);
		spare[n_spare++] = a;
		return;
	}
	arena_free(a);
}

void contexts_stop(struct apim *m UNUSED)
{
	while (n_spare > 0)
		arena_free(spare[--n_spare]);
}

static void ctx_release(void *data)
{
	struct ctx *ctx = data;

	if (ctx->is_waiting) {
		/* This macro has several statements, so it needs the braces. */
		ngx_queue_remove(&ctx->waiting);
	}
	arena_recycle(ctx->arena);
	ngx_queue_remove(&ctx->of_revision);
}

struct ctx *ctx_get(const ngx_http_request_t *r)
{
	struct ctx *ctx = ngx_http_get_module_ctx(r, ngx_http_apim_module);

	/* nginx clears module contexts for a named location or after an error in a filter, but the
	 * pool's cleanup handler still points to ours. */
	if (!ctx && r->pool)
		return pool_find(r->pool, ctx_release);
	return ctx;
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
	ctx->apim = member_routes_select(
		r, request_host(r), ctx->arena, &ctx->selection, &ctx->has_problem_errors);
	ngx_queue_insert_tail(&ctx->apim->requests, &ctx->of_revision);
	cleanup->handler = ctx_release;
	cleanup->data = ctx;
	ngx_http_set_ctx(r, ctx, ngx_http_apim_module);
	return ctx;
}

void *ctx_state_new(struct ctx *ctx, enum feature feature, size_t size, void (*end)(void *ctx))
{
	ctx->features[feature] = arena_alloc(ctx->arena, size);
	if (end)
		arena_defer(ctx->arena, end, ctx);
	return ctx->features[feature];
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
	ngx_queue_t resumed; /* a separate queue, since a request may wait again */

	if (ngx_queue_empty(queue))
		return;
	ngx_queue_init(&resumed);
	ngx_queue_add(&resumed, queue);
	ngx_queue_init(queue);
	while (!ngx_queue_empty(&resumed))
		request_resume(ngx_queue_data(ngx_queue_head(&resumed), struct ctx, waiting));
}

/* The generator is splitmix64. Ids must be distinct, but need not be secret. */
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

uint64_t request_upstream_ms(const ngx_http_request_t *r)
{
	const ngx_array_t *states = r->upstream_states;
	uint64_t ms = 0;

	for (ngx_uint_t i = 0; states && i < states->nelts; i++) {
		const ngx_http_upstream_state_t *s = states->elts;

		if (s[i].response_time != (ngx_msec_t)-1)
			ms += s[i].response_time;
	}
	return ms;
}
