#include "gateway/nginx/body/validation.h"

#include <ngx_thread_pool.h>

#include "gateway/core/validate/body.h"

enum {
	MAX_INLINE_BYTES = 8 * 1024,
	MAX_INLINE_MS = 2,
	COSTLY_FOR_S = 60,
};

struct validation {
	struct budget_claim claim;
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

bool validation_setup(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("validation");

	if (m->contract->n_schemas > 0)
		m->validator = ngx_thread_pool_add(cf, &name);
	return m->validator || m->contract->n_schemas == 0;
}

/* An invalid body costs one unit, and one more for each millisecond. */
static void validation_end(struct validation *v, const char *wrong, ngx_msec_t ms)
{
	v->wrong = wrong;
	v->is_done = true;
	budget_settle(&v->claim, wrong ? 1 + (int64_t)ms : 0);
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
		validation_end(ctx->validation, arena_dup(ctx->arena, job.wrong),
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

		if (!served || ctx->validation->budget->validation_turn <
				       served->validation->budget->validation_turn)
			served = ctx;
	}
	if (!served)
		return;
	served->validation->budget->validation_turn = ++turns;
	started_ms = ngx_current_msec;
	job.arena = arena_new();
	job.schema = served->validation->schema;
	job.body = (struct span){ arena_dupn(job.arena, served->body.at, served->body.n),
		served->body.n };
	if (ngx_thread_task_post(apim_of(served->request)->validator, &task) != NGX_OK)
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
	struct validation *v = ctx->validation;

	if (!v)
		v = ctx->validation = arena_alloc(ctx->arena, sizeof(*v));
	if (!request_may_spend(ctx, &v->claim, BUDGET_VALIDATION))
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

void validation_release(struct ctx *ctx)
{
	if (ctx->validation)
		budget_cancel(&ctx->validation->claim);
	if (served == ctx)
		served = NULL;
}
