#include "portal/server/dispatcher.h"

#include <assert.h>
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/fiber.h"
#include "lib/svc/log.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/server/audit.h"
#include "portal/server/events.h"
#include "portal/server/mailer.h"
#include "portal/web/server.h"

enum {
	MS_PER_S = 1000,
	RETRY_S = 5,	 /* the delay before a failed task runs again */
	MAX_STREAMS = 8, /* each occupies a job for as long as its download takes */
};

/* A slot that runs one request or background task in a fiber. */
struct job {
	struct dispatcher *dispatcher;
	struct fiber *fiber;
	bool busy;
	struct web_exchange *exchange; /* NULL for a task */
	struct scheduled_task *task;   /* NULL for a request */
	struct txn txn;
};

struct scheduled_task {
	struct task task;
	bool running;
	bool failed; /* the last run failed, and the error has been logged */
	int64_t due_s;
	uint64_t revision; /* at the start of the last run */
};

struct waiting_request {
	struct web_exchange *exchange;
	const struct web_request *request;
};

struct dispatcher {
	struct dispatcher_options options;
	struct dispatcher_counts counts;
	struct job jobs[DISPATCHER_MAX_JOBS];
	struct scheduled_task tasks[DISPATCHER_MAX_TASKS];
	size_t n_tasks;
	struct waiting_request waiting[DISPATCHER_MAX_WAITING]; /* a ring buffer */
	size_t first_waiting;
	size_t n_waiting;
	size_t n_streams;
};

struct dispatcher *dispatcher_new(const struct dispatcher_options *options)
{
	struct dispatcher *d = calloc(1, sizeof(*d));

	if (!d)
		abort();
	d->options = *options;
	for (struct job *j = d->jobs; j < d->jobs + DISPATCHER_MAX_JOBS; j++) {
		j->dispatcher = d;
		j->fiber = fiber_new();
	}
	return d;
}

void dispatcher_free(struct dispatcher *d)
{
	if (!d)
		return;
	for (struct job *j = d->jobs; j < d->jobs + DISPATCHER_MAX_JOBS; j++)
		fiber_free(j->fiber);
	free(d);
}

const struct dispatcher_counts *dispatcher_counts(const struct dispatcher *d)
{
	return &d->counts;
}

static int64_t now_s(const struct dispatcher *d)
{
	return d->options.clock.now_ms(d->options.clock.self) / MS_PER_S;
}

/* ---- one job ---- */

static void job_stream(struct job *j)
{
	struct dispatcher *d = j->dispatcher;
	struct txn *t = &j->txn;

	if (d->n_streams == MAX_STREAMS) {
		t->response = (struct web_response){ .status = 0 };
		fault_reply(t, 503, "too many downloads at the same time: try again");
		return;
	}
	d->n_streams++;
	if (!web_server_stream(j->exchange, &t->response))
		t->response.status = 503; /* for the log and the metrics */
	d->n_streams--;
}

static void job_run(void *arg)
{
	struct job *j = arg;

	txn_run(&j->txn, j->task ? j->task->task.handle : router_handle,
		&j->dispatcher->options.kube);
	if (j->txn.response.parts.next)
		job_stream(j);
}

static void end_request(struct job *j)
{
	struct txn *t = &j->txn;

	/* A 501 is no failure: anybody can request a WSO2 path that is not implemented. */
	const bool failed = t->response.status >= 500 && t->response.status != 501;

	if (failed) {
		j->dispatcher->counts.failed++;
		log_error("request failed", kv_str("path", t->request->path),
			kv_int("status", t->response.status), kv_str("err", t->cause));
	}
	web_server_reply(j->exchange, &t->response);
}

static void end_task(struct job *j)
{
	struct scheduled_task *scheduled = j->task;
	const bool ok = j->txn.response.status < 400;

	scheduled->running = false;
	scheduled->due_s = now_s(j->dispatcher) + (ok ? scheduled->task.every_s : RETRY_S);
	if (j->txn.response.status == 202)
		scheduled->due_s = 0;
	if (!ok && !scheduled->failed)
		log_error("background task failed, will retry",
			kv_str("what", scheduled->task.name), kv_str("err", j->txn.response.body));
	scheduled->failed = !ok;
	if (ok && scheduled->task.then)
		scheduled->task.then(scheduled->task.arg, &j->txn);
}

static void job_end(struct job *j)
{
	struct dispatcher *d = j->dispatcher;

	audit_log(&j->txn);
	if (j->task)
		end_task(j);
	else
		end_request(j);
	vec_foreach (const struct txn_event *, e, &j->txn.events)
		if (!e->is_only_logged)
			events_add(d->options.events, e, &d->options.clock);
	vec_foreach (const struct json *, notice, &j->txn.notices)
		mailer_add(d->options.mailer, notice);
	arena_free(j->txn.arena);
	j->busy = false;
}

static struct job *find_idle_job(struct dispatcher *d)
{
	for (struct job *j = d->jobs; j < d->jobs + DISPATCHER_MAX_JOBS; j++)
		if (!j->busy)
			return j;
	return NULL;
}

static void job_begin(struct job *j, struct web_exchange *x, const struct web_request *request,
	struct scheduled_task *task)
{
	const struct dispatcher *d = j->dispatcher;

	j->busy = true;
	j->exchange = x;
	j->task = task;
	j->txn = (struct txn){ .arena = arena_new(),
		.portal = d->options.portal,
		.router = d->options.router,
		.request = request,
		.now_s = now_s(d),
		.clock = &d->options.clock,
		.usage = &d->options.usage,
		.fetch = &d->options.fetch };
	/* fiber_start returns false if the job has finished without having to wait. */
	if (!fiber_start(j->fiber, job_run, j))
		job_end(j);
}

/* ---- requests ---- */

static void reply_unavailable(struct web_exchange *x)
{
	struct web_response r = { .status = 503 };

	web_reply_text(&r, 503, "application/json",
		"{\"code\":503,\"message\":\"Service Unavailable\",\"description\":\"too many "
		"requests at the same time: try again\",\"moreInfo\":\"\",\"error\":[]}");
	web_server_reply(x, &r);
}

size_t dispatcher_max_body(void *self, const char *method, const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct dispatcher *d = self;
	const char *params[TXN_MAX_PARAMS];
	const char *allow;

	return router_max_body(router_find(d->options.router, a, method, path, params, &allow));
}

static struct waiting_request waiting_take(struct dispatcher *d)
{
	const struct waiting_request oldest = d->waiting[d->first_waiting];

	d->first_waiting = (d->first_waiting + 1) % DISPATCHER_MAX_WAITING;
	d->n_waiting--;
	return oldest;
}

static void begin_requests(struct dispatcher *d)
{
	struct job *j;

	while (d->n_waiting > 0 && (j = find_idle_job(d))) {
		const struct waiting_request next = waiting_take(d);

		job_begin(j, next.exchange, next.request, NULL);
	}
}

void dispatcher_handle(void *self, struct web_exchange *x, const struct web_request *request)
{
	struct dispatcher *d = self;

	d->counts.requests++;
	if (d->n_waiting == DISPATCHER_MAX_WAITING) {
		d->counts.failed++;
		reply_unavailable(x);
		return;
	}
	d->waiting[(d->first_waiting + d->n_waiting++) % DISPATCHER_MAX_WAITING] =
		(struct waiting_request){ x, request };
	begin_requests(d);
}

/* ---- background tasks ---- */

void dispatcher_set_tasks(struct dispatcher *d, const struct task *tasks, size_t n)
{
	assert(n <= DISPATCHER_MAX_TASKS);
	for (size_t i = 0; i < n; i++)
		d->tasks[i] = (struct scheduled_task){ .task = tasks[i] };
	d->n_tasks = n;
}

static void begin_tasks(struct dispatcher *d)
{
	for (struct scheduled_task *scheduled = d->tasks; scheduled < d->tasks + d->n_tasks;
		scheduled++) {
		const struct task *task = &scheduled->task;
		uint64_t revision;
		struct job *j;

		if (scheduled->running)
			continue;
		revision = task->revision ? task->revision(task->arg) : 1;
		if (revision != scheduled->revision && !scheduled->failed)
			scheduled->due_s = 0;
		if (revision == 0 || now_s(d) < scheduled->due_s)
			continue;
		j = find_idle_job(d);
		if (!j)
			continue;
		scheduled->running = true;
		scheduled->revision = revision;
		job_begin(j, NULL, NULL, scheduled);
	}
}

/* ---- all jobs ---- */

size_t dispatcher_turn(struct dispatcher *d)
{
	size_t left = 0;

	begin_tasks(d);
	begin_requests(d);
	for (struct job *j = d->jobs; j < d->jobs + DISPATCHER_MAX_JOBS; j++) {
		if (!j->busy)
			continue;
		/* A finished job may have made a task due, so it needs another turn, too. */
		left++;
		if (!fiber_resume(j->fiber))
			job_end(j);
	}
	return left;
}

void dispatcher_abandon(struct dispatcher *d)
{
	while (d->n_waiting > 0)
		reply_unavailable(waiting_take(d).exchange);
	for (struct job *j = d->jobs; j < d->jobs + DISPATCHER_MAX_JOBS; j++) {
		if (!j->busy)
			continue;
		fiber_drop(j->fiber);
		if (j->exchange)
			reply_unavailable(j->exchange);
		arena_free(j->txn.arena);
		j->busy = false;
	}
}
