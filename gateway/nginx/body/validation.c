#include "gateway/nginx/body/validation.h"

#include <ngx_thread_pool.h>

#include "gateway/core/validate/body.h"
#include "gateway/nginx/client/budget.h"

enum {
	MAX_INLINE_BYTES = 8 * 1024,
	MAX_INLINE_STEPS = 50 * 1000, /* about 0.5 ms */
};

struct validation {
	struct ctx *ctx;
	struct budget *budget;
	struct body_check check;
	struct body_result result;
	bool was_tried_inline;
	bool is_done;
};

/* The thread touches nothing but this. It has a copy of the body: the request may end meanwhile. */
static struct {
	struct arena *arena; /* NULL: the thread is idle */
	struct body_check check;
	struct span body;
	struct body_result result;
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

/* A refused body costs one unit, and one more for each millisecond. */
static void validation_end(struct validation *v, struct body_result result, ngx_msec_t ms)
{
	v->result = result;
	v->is_done = true;
	budget_finish(v->ctx, BUDGET_VALIDATION, result.is_refused ? 1 + (int64_t)ms : 0);
}

static void job_run(void *data, ngx_log_t *log)
{
	(void)data;
	(void)log;
	job.result = body_validate(job.arena, &job.check, job.body);
}

static void job_on_done(ngx_event_t *ev)
{
	struct ctx *ctx = served;

	(void)ev;
	if (ctx) {
		struct body_result result = { .is_refused = job.result.is_refused };

		violations_add_all(ctx->arena, &result.violations, &job.result.violations);
		validation_end(validation_of(ctx), result, ngx_current_msec - started_ms);
	}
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
	job.check = validation_of(served)->check;
	job.body = (struct span){ arena_dupn(job.arena, served->body.at, served->body.n),
		served->body.n };
	if (ngx_thread_task_post(apim_of(served->request)->features[FEATURE_VALIDATION], &task) !=
		NGX_OK)
		abort(); /* its queue has room for one task */
}

/* Some schemas make small bodies costly. Those are left to the thread. */
static void validation_try_inline(struct ctx *ctx, struct validation *v)
{
	struct body_check check = v->check;
	struct body_result result;

	check.max_steps = MAX_INLINE_STEPS;
	result = body_validate(ctx->arena, &check, ctx->body);
	v->was_tried_inline = true;
	if (!result.is_too_costly)
		validation_end(v, result, 0);
}

bool validation_poll(struct ctx *ctx, struct wait *w)
{
	struct validation *v = ctx_state(ctx, FEATURE_VALIDATION, sizeof(*v), validation_release);

	v->ctx = ctx;
	if (!budget_spend(ctx, BUDGET_VALIDATION))
		return false;
	v->check = *w->validation.check;
	v->budget = budget_of(ctx->client);
	if (!v->was_tried_inline && ctx->body.n <= MAX_INLINE_BYTES)
		validation_try_inline(ctx, v);
	*w->validation.result = v->result;
	if (v->is_done)
		return true;
	request_wait(ctx, &waiting);
	job_start();
	return false;
}
