#include "gateway/nginx/body/validation.h"

#include <ngx_thread_pool.h>

#include "gateway/core/validate/body.h"
#include "gateway/nginx/client/budget.h"

enum {
	MAX_INLINE_BYTES = 8 * 1024,
	MAX_INLINE_MS = 2,
	COSTLY_FOR_S = 60,
};

struct validation {
	struct ctx *ctx;
	struct budget *budget;
	const struct contract_schema *schema;
	const char *wrong;
	bool is_done;
};

/* The thread touches nothing but this. It has a copy of the body: the request may end meanwhile. */
static struct {
	struct arena *arena; /* NULL: the thread is idle */
	const struct contract_schema *schema;
	struct span body;
	const char *wrong;
} job;
static struct ctx *served;
static ngx_msec_t started_ms;
static ngx_queue_t waiting = { &waiting, &waiting };

static void job_start(void);

static struct validation *validation_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_VALIDATION];
}

static void validation_release(void *ctx)
{
	if (served == ctx)
		served = NULL;
}

bool validation_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("validation");

	if (m->contract->n_schemas > 0)
		m->features[FEATURE_VALIDATION] = ngx_thread_pool_add(cf, &name);
	return m->features[FEATURE_VALIDATION] || m->contract->n_schemas == 0;
}

/* An invalid body costs one unit, and one more for each millisecond. */
static void validation_end(struct validation *v, const char *wrong, ngx_msec_t ms)
{
	v->wrong = wrong;
	v->is_done = true;
	budget_finish(v->ctx, BUDGET_VALIDATION, wrong ? 1 + (int64_t)ms : 0);
}

static void job_run(void *data, ngx_log_t *log)
{
	(void)data;
	(void)log;
	job.wrong = body_wrong(job.arena, job.schema, job.body);
}

static void job_on_done(ngx_event_t *ev)
{
	struct ctx *ctx = served;

	(void)ev;
	if (ctx)
		validation_end(validation_of(ctx), arena_dup(ctx->arena, job.wrong),
			ngx_current_msec - started_ms);
	served = NULL;
	arena_free(job.arena);
	job.arena = NULL;
	if (ctx)
		request_resume(ctx);
	job_start();
}

static void job_start(void)
{
	static ngx_thread_task_t task = { .handler = job_run, .event.handler = job_on_done };
	static uint64_t turns;

	if (job.arena)
		return;
	for (ngx_queue_t *q = waiting.next; q != &waiting; q = q->next) {
		struct ctx *ctx = ngx_queue_data(q, struct ctx, waiting);

		if (!served || validation_of(ctx)->budget->validation_turn <
				       validation_of(served)->budget->validation_turn)
			served = ctx;
	}
	if (!served)
		return;
	validation_of(served)->budget->validation_turn = ++turns;
	started_ms = ngx_current_msec;
	job.arena = arena_new();
	job.schema = validation_of(served)->schema;
	job.body = (struct span){ arena_dupn(job.arena, served->body.at, served->body.n),
		served->body.n };
	if (ngx_thread_task_post(apim_of(served->request)->features[FEATURE_VALIDATION], &task) !=
		NGX_OK)
		abort(); /* its queue has room for one task */
}

/* Some schemas make small bodies costly. The next bodies of their sender go to the thread. */
static void validation_run_inline(struct ctx *ctx, struct validation *v)
{
	const uint64_t began_ns = budget_cpu_ns();
	const char *wrong = body_wrong(ctx->arena, v->schema, ctx->body);
	const ngx_msec_t ms = (budget_cpu_ns() - began_ns) / 1000000;

	if (ms >= MAX_INLINE_MS)
		v->budget->costly_until_s = ngx_time() + COSTLY_FOR_S;
	validation_end(v, wrong, ms);
}

bool validation_poll(struct ctx *ctx, struct wait *w)
{
	struct validation *v = ctx_state(ctx, FEATURE_VALIDATION, sizeof(*v), validation_release);

	v->ctx = ctx;
	if (!budget_spend(ctx, BUDGET_VALIDATION))
		return false;
	v->schema = w->validation.schema;
	v->budget = budget_of(ctx->client);
	if (!v->is_done && ctx->body.n <= MAX_INLINE_BYTES &&
		ngx_time() >= v->budget->costly_until_s)
		validation_run_inline(ctx, v);
	w->validation.violations = v->wrong;
	if (v->is_done)
		return true;
	request_wait(ctx, &waiting);
	job_start();
	return false;
}
