#include "portal/server/dispatcher.h"

#include <assert.h>
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/fiber.h"
#include "lib/svc/log.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/server/events.h"
#include "portal/server/mailer.h"
#include "portal/web/server.h"

enum {
	MS_PER_S = 1000,
	RETRY_S = 5, /* the delay before a failed task runs again */
};

struct job {
	struct desk *desk;
	struct fiber *fiber;
	bool busy;
	struct web_exchange *exchange; /* NULL for a task */
	struct due_chore *chore;       /* NULL for a request */
	struct txn txn;
};

struct due_chore {
	struct chore chore;
	bool running;
	bool failed; /* the last run failed, and the error has been logged */
	int64_t due_s;
};

struct desk {
	struct desk_options options;
	struct desk_figures figures;
	struct job jobs[DESK_MAX];
	struct due_chore chores[DESK_CHORES];
	size_t n_chores;
};

struct desk *desk_new(const struct desk_options *options)
{
	struct desk *d = calloc(1, sizeof(*d));

	if (!d)
		abort();
	d->options = *options;
	for (struct job *j = d->jobs; j < d->jobs + DESK_MAX; j++) {
		j->desk = d;
		j->fiber = fiber_new();
	}
	return d;
}

void desk_free(struct desk *d)
{
	if (!d)
		return;
	for (struct job *j = d->jobs; j < d->jobs + DESK_MAX; j++)
		fiber_free(j->fiber);
	free(d);
}

const struct desk_figures *desk_figures(const struct desk *d)
{
	return &d->figures;
}

static int64_t now_s(const struct desk *d)
{
	return d->options.clock.now_ms(d->options.clock.self) / MS_PER_S;
}

/* ---- one job ---- */

static void job_run(void *arg)
{
	struct job *j = arg;

	txn_run(&j->txn, j->chore ? j->chore->chore.handle : router_handle, &j->desk->options.kube);
}

static void end_request(struct job *j)
{
	struct txn *t = &j->txn;

	/* A 501 is no failure: anybody can request a WSO2 path that is not implemented. */
	const bool failed = t->response.status >= 500 && t->response.status != 501;

	j->desk->figures.failed += failed;
	if (failed)
		log_error("request failed", kv_str("path", t->request->path),
			kv_int("status", t->response.status));
	web_server_reply(j->exchange, &t->response);
}

static void end_chore(struct job *j)
{
	struct due_chore *c = j->chore;
	const bool ok = j->txn.response.status < 400;

	c->running = false;
	c->due_s = now_s(j->desk) + (ok ? c->chore.every_s : RETRY_S);
	if (!ok && !c->failed)
		log_error("background task failed, will retry", kv_str("what", c->chore.name),
			kv_str("err", j->txn.response.body));
	c->failed = !ok;
	if (ok && c->chore.then)
		c->chore.then(c->chore.arg, &j->txn);
}

static void job_end(struct job *j)
{
	struct desk *d = j->desk;

	if (j->chore)
		end_chore(j);
	else
		end_request(j);
	vec_foreach (const struct txn_event *, e, &j->txn.events)
		events_add(d->options.events, e, &d->options.clock);
	vec_foreach (const struct json *, notice, &j->txn.notices)
		mailer_add(d->options.mailer, notice);
	arena_free(j->txn.arena);
	j->busy = false;
}

static struct job *find_idle_job(struct desk *d)
{
	for (struct job *j = d->jobs; j < d->jobs + DESK_MAX; j++)
		if (!j->busy)
			return j;
	return NULL;
}

static void job_begin(struct job *j, struct web_exchange *x, const struct web_request *request,
	struct due_chore *chore)
{
	const struct desk *d = j->desk;

	j->busy = true;
	j->exchange = x;
	j->chore = chore;
	j->txn = (struct txn){ .arena = arena_new(),
		.portal = d->options.portal,
		.router = d->options.router,
		.request = request,
		.now_s = now_s(d),
		.clock = &d->options.clock,
		.usage = &d->options.usage,
		.fetch = &d->options.fetch };
	if (!fiber_start(j->fiber, job_run, j))
		job_end(j);
}

/* ---- requests ---- */

static void refuse(struct web_exchange *x)
{
	struct web_response r = { .status = 503 };

	web_reply_text(&r, 503, "application/json",
		"{\"code\":503,\"message\":\"Service Unavailable\",\"description\":\"too many "
		"requests at the same time: try again\",\"moreInfo\":\"\",\"error\":[]}");
	web_server_reply(x, &r);
}

size_t desk_max_body(void *self, const char *method, const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct desk *d = self;
	const char *params[TXN_MAX_PARAMS];
	const char *allow;

	return router_max_body(router_find(d->options.router, a, method, path, params, &allow));
}

void desk_handle(void *self, struct web_exchange *x, const struct web_request *request)
{
	struct desk *d = self;
	struct job *j = find_idle_job(d);

	d->figures.requests++;
	if (j) {
		job_begin(j, x, request, NULL);
		return;
	}
	d->figures.failed++;
	refuse(x);
}

/* ---- background tasks ---- */

void desk_set_chores(struct desk *d, const struct chore *chores, size_t n)
{
	assert(n <= DESK_CHORES);
	for (size_t i = 0; i < n; i++)
		d->chores[i] = (struct due_chore){ .chore = chores[i] };
	d->n_chores = n;
}

static void begin_chores(struct desk *d)
{
	for (struct due_chore *c = d->chores; c < d->chores + d->n_chores; c++) {
		struct job *j = c->running || now_s(d) < c->due_s ? NULL : find_idle_job(d);

		if (!j)
			continue;
		c->running = true;
		job_begin(j, NULL, NULL, c);
	}
}

/* ---- all jobs ---- */

size_t desk_turn(struct desk *d)
{
	size_t left = 0;

	begin_chores(d);
	for (struct job *j = d->jobs; j < d->jobs + DESK_MAX; j++) {
		if (!j->busy)
			continue;
		if (fiber_resume(j->fiber))
			left++;
		else
			job_end(j);
	}
	return left;
}

void desk_abandon(struct desk *d)
{
	for (struct job *j = d->jobs; j < d->jobs + DESK_MAX; j++) {
		if (!j->busy)
			continue;
		fiber_drop(j->fiber);
		if (j->exchange)
			refuse(j->exchange);
		arena_free(j->txn.arena);
		j->busy = false;
	}
}
