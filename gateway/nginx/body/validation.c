/* Schedules the validation of bodies. A small body is validated at once on the event loop. Others
 * wait in a queue for the worker's validation thread, which runs one job at a time and serves
 * client addresses in turn. */
#include "gateway/nginx/body/validation.h"

#include <ngx_thread_pool.h>

#include "gateway/nginx/body/body.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/pod_memory.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"

enum {
	MAX_INLINE_BYTES = 8 * 1024,
	MAX_INLINE_STEPS = 50 * 1000, /* about 0.5 ms */
	/* Larger bodies take the validation lock, because validating can need 50 times a body's
	 * size in memory. */
	MAX_UNLOCKED_BYTES = 128 * 1024,
	MAX_JOB_MS = 60 * 1000,
};

/* The running job, which is the only data that the thread touches. It shares or copies the body,
 * because the request may end meanwhile. */
static struct {
	struct arena *arena; /* NULL while the thread is idle */
	struct apim *apim;   /* the revision, kept alive because the job uses its schemas */
	struct body_check check;
	struct span body;
	struct body_result result;
	uint64_t cpu_ns;
} job;
static struct validation *running; /* the job's validation; NULL once its request has ended */
static ngx_queue_t waiting = { &waiting, &waiting };

static void job_start(void);

static void keep_worker_on_timeout(ngx_event_t *ev UNUSED)
{
}

/* keep_worker_timer runs during a job, because an exiting worker waits for timers, but not for
 * threads. */
static ngx_connection_t no_connection = { .fd = (ngx_socket_t)-1 }; /* for nginx's debug log */
static ngx_event_t keep_worker_timer = { .handler = keep_worker_on_timeout,
	.data = &no_connection };

bool validation_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("validation");

	m->features[FEATURE_VALIDATION] = ngx_thread_pool_add(cf, &name);
	return feature_is_on(m, FEATURE_VALIDATION);
}

static void validation_dequeue(void *validation)
{
	struct validation *v = validation;

	if (running == v)
		running = NULL;
	if (v->queue.next) {
		ngx_queue_remove(&v->queue);
	}
	v->queue.next = NULL;
}

/* Finishes a validation and settles its budget. A refused request costs one unit, plus one for each
 * millisecond. */
static void validation_end(struct validation *v, ngx_msec_t ms)
{
	v->is_done = true;
	if (!v->check.is_response)
		budget_finish(v->ctx, BUDGET_VALIDATION, v->result.refusal ? 1 + (int64_t)ms : 0);
}

/* Validates the job's body. The parsed value is freed in the thread too, since that can take
 * milliseconds. */
static void job_validate(void)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct body_result result = body_validate(scratch, &job.check, job.body);

	job.result = (struct body_result){ .refusal = result.refusal };
	violations_add_all(job.arena, &job.result.violations, &result.violations);
}

/* Counts the characters, escaped or not, at which any style may split a form into values. */
static size_t form_count_separators(struct span form)
{
	size_t n = 0;

	for (size_t i = 0; i < form.n; i++) {
		int c = (unsigned char)form.at[i];

		if (c == '%' && i + 2 < form.n)
			c = hex_digit(form.at[i + 1]) * 16 + hex_digit(form.at[i + 2]);
		if (c > 0 && strchr("&;,|[{+ \t", c))
			n++;
	}
	return n;
}

/* Estimates the job's memory. A compressed body is inflated for this, because the length in its
 * trailer may be false. */
static size_t job_estimate_bytes(void)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct span body = job.body;
	struct err ignored;

	if (job.check.coding == CODING_GZIP)
		(void)gzip_unpack(scratch, &body.at, &body.n, BODY_MAX_BYTES, &ignored);
	return pod_memory_validation_bytes(
		body.n, job.check.format == MEDIA_JSON ? 0 : form_count_separators(body));
}

/* Ends a job that lacks memory by refusing the body with 503. In the mode `report`, which refuses
 * nothing, the body passes unchecked. */
static void job_skip(void)
{
	job.result = (struct body_result){ 0 };
	if (job.check.level == VALIDATION_REPORT)
		return;
	workers_record_shed(SHED_REFUSED);
	job.result = body_result_of(job.arena, VALIDATION_ENFORCE, REFUSAL_UNAVAILABLE,
		(struct violation){ "", "limit", "does not fit into the gateway's free memory" });
}

/* Runs in the thread. A large job first waits for the pod's validation lock, and is skipped if too
 * little memory is free. */
static void job_run(void *data UNUSED, ngx_log_t *log UNUSED)
{
	const bool is_large = job.body.n > MAX_UNLOCKED_BYTES || job.check.coding == CODING_GZIP;
	const uint64_t before_ns = budget_cpu_ns();

	if (is_large)
		pod_memory_validation_lock();
	if (!is_large || headroom_make(job_estimate_bytes(), HEADROOM_REFUSE_ALL))
		job_validate();
	else
		job_skip();
	if (is_large)
		pod_memory_validation_unlock();
	job.cpu_ns = budget_cpu_ns() - before_ns;
}

/* Runs on the event loop after job_run. It delivers the result and starts the next job. */
static void job_on_done(ngx_event_t *ev UNUSED)
{
	struct validation *v = running;

	if (v) {
		v->result = (struct body_result){ .refusal = job.result.refusal };
		violations_add_all(v->ctx->arena, &v->result.violations, &job.result.violations);
		validation_end(v, job.cpu_ns / 1000000);
		validation_dequeue(v);
	}
	arena_free(job.arena);
	job.arena = NULL;
	job.apim->n_holds--;
	if (keep_worker_timer.timer_set)
		ngx_del_timer(&keep_worker_timer);
	if (v)
		v->resume(v->ctx);
	job_start();
}

static struct span span_copy(struct arena *a, struct span s)
{
	return (struct span){ arena_dupn(a, s.n > 0 ? s.at : "", s.n), s.n };
}

/* If the thread is idle, starts a validation of the client whose last turn was longest ago. */
static void job_start(void)
{
	static ngx_thread_task_t task = { .handler = job_run, .event.handler = job_on_done };
	static uint64_t turns;
	struct budget *next_client = NULL;

	if (job.arena)
		return;
	for (ngx_queue_t *q = waiting.next; q != &waiting; q = q->next) {
		struct validation *v = ngx_queue_data(q, struct validation, queue);

		if (!next_client || v->budget->validation_turn < next_client->validation_turn) {
			next_client = v->budget;
			running = v;
		}
	}
	if (!next_client)
		return;
	next_client->validation_turn = ++turns;
	job.arena = arena_new();
	job.apim = running->ctx->apim;
	job.apim->n_holds++;
	job.check = running->check;
	job.check.type = span_copy(job.arena, running->check.type);
	job.body = running->block ? running->body : span_copy(job.arena, running->body);
	if (running->block)
		body_block_share(running->block, job.arena);
	keep_worker_timer.log = ngx_cycle->log;
	ngx_add_timer(&keep_worker_timer, MAX_JOB_MS);
	/* The pool's queue cannot be full, since only one task is posted at a time. */
	if (ngx_thread_task_post(job.apim->features[FEATURE_VALIDATION], &task) != NGX_OK)
		abort();
}

/* Steps are limited and gzip is excluded, because a schema or compression can make even a small
 * body costly. */
bool validation_try_in_place(
	struct arena *a, struct body_check check, struct span body, struct body_result *ret)
{
	if (body.n > MAX_INLINE_BYTES || check.coding == CODING_GZIP)
		return false;
	check.max_steps = MAX_INLINE_STEPS;
	*ret = body_validate(a, &check, body);
	return !ret->is_too_costly;
}

bool validation_run(struct validation *v)
{
	if (v->is_done)
		return true;
	if (v->queue.next)
		return false; /* already queued or running */
	if (validation_try_in_place(v->ctx->arena, v->check, v->body, &v->result)) {
		validation_end(v, 0);
		return true;
	}
	v->budget = budget_of(v->ctx->client);
	ngx_queue_insert_tail(&waiting, &v->queue);
	arena_defer(v->ctx->arena, validation_dequeue, v);
	job_start();
	return false;
}
