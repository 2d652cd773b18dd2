/* Each message becomes a task, which moves from the list `waiting` to the list `running`. A running
 * task has a fiber, a coroutine that yields whenever it waits for I/O, so everything here runs on
 * one thread. A task refers to the object that it reconciles (struct root), and that to its
 * namespace (struct tenant).
 *
 * A "serial" service asks for one reconcile at a time in each namespace, or in the whole
 * cluster. */
#include "lib/svc/scheduler.h"

#include <uthash.h>
#include <utlist.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/bus/ops.h"
#include "lib/msg/msg.h"
#include "lib/msg/subject.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "lib/svc/signals.h"

enum {
	US_PER_MS = 1000,
	/* The bus has no descriptor to wait for, so it is polled while reconciles run. */
	POLL_MS = 20,
	FETCH_RETRY_MS = 500,
	STUCK_MS = 250, /* a lane is stuck if it has started no reconcile for this long */
	/* How long an object is remembered as slow. The entry must expire, because this replica may
	 * never see the object's deletion. */
	FORGET_SLOW_MS = 10 * 60 * 1000,
};

/* A group of reconciles with its own limits on concurrency and memory. Each namespace has one lane
 * for normal objects, and one for slow objects. */
struct lane {
	size_t running;
	size_t overdue;	     /* running reconciles that have become slow (serial services only) */
	int64_t advanced_ms; /* when it was created or last started a reconcile */
	struct budget budget;
};

/* A namespace. It exists as long as a struct root refers to it. */
struct tenant {
	UT_hash_handle hh;
	struct lane normal;
	struct lane slow;
	size_t n_roots;
	char name[];
};

/* An object that has tasks, or whose last reconcile was slow. */
struct root {
	UT_hash_handle hh;
	struct tenant *tenant;
	size_t n_tasks;
	bool is_running;
	bool is_slow;
	int64_t ended_ms; /* when its last reconcile ended */
	char name[];
};

/* One message and its reconcile. */
struct task {
	struct task *prev, *next;
	struct arena *arena; /* holds the task, too */
	struct root *root;
	struct delivery delivery;
	struct msg msg;
	struct runtime rt;
	struct log_context log;
	struct fiber *fiber; /* NULL until the task starts */
};

struct scheduler {
	struct runtime *rt;
	struct scheduler_wait wait;
	struct arena *fetched; /* holds the messages of the last fetch */
	struct tenant *tenants;
	struct root *roots;
	struct task *waiting; /* oldest first */
	struct task *running;
	struct fiber *spare[SCHEDULER_FIBERS]; /* finished fibers, kept for reuse */
	size_t n_spare;
	size_t n_running;
	struct budget budget; /* the memory in use by all lanes together */
	int64_t next_fetch_ms;
	bool has_more; /* the fetch before this step was full */
};

static void *zalloc(size_t n)
{
	void *p = calloc(1, n);

	if (!p)
		abort();
	return p;
}

static int64_t now_ms(const struct scheduler *s)
{
	return s->rt->clock.monotonic_us(s->rt->clock.self) / US_PER_MS;
}

/* ---- namespaces and objects ---- */

/* NOLINTNEXTLINE(readability-function-size): it counts the macros of uthash */
static struct tenant *tenant_get(struct scheduler *s, const char *ns)
{
	struct tenant *t = NULL;

	HASH_FIND_STR(s->tenants, ns, t);
	if (t)
		return t;
	t = zalloc(sizeof(*t) + strlen(ns) + 1);
	memcpy(t->name, ns, strlen(ns) + 1);
	t->normal.advanced_ms = now_ms(s);
	HASH_ADD_STR(s->tenants, name, t);
	return t;
}

/* NOLINTNEXTLINE(readability-function-size): it counts the macros of uthash */
static struct root *root_get(struct scheduler *s, struct arena *a, struct ref ref)
{
	const char *name = ref_text(a, ref);
	struct root *x = NULL;

	HASH_FIND_STR(s->roots, name, x);
	if (x)
		return x;
	x = zalloc(sizeof(*x) + strlen(name) + 1);
	memcpy(x->name, name, strlen(name) + 1);
	x->tenant = tenant_get(s, ref.ns ? ref.ns : "");
	x->tenant->n_roots++;
	HASH_ADD_STR(s->roots, name, x);
	return x;
}

static void root_free(struct scheduler *s, struct root *x)
{
	if (--x->tenant->n_roots == 0) {
		HASH_DEL(s->tenants, x->tenant);
		free(x->tenant);
	}
	HASH_DEL(s->roots, x); // NOLINT(clang-analyzer-core.NullDereference): x is in the table
	free(x);
}

static struct lane *root_lane(const struct root *x)
{
	return x->is_slow ? &x->tenant->slow : &x->tenant->normal;
}

/* ---- one task ---- */

static void task_free(struct scheduler *s, struct task *t)
{
	if (--t->root->n_tasks == 0 && !t->root->is_slow)
		root_free(s, t->root);
	arena_free(t->arena);
}

static bool task_is_slow(const struct scheduler *s, const struct task *t)
{
	return now_ms(s) - t->rt.admitted_us / US_PER_MS > SCHEDULER_SLOW_MS;
}

static void task_run(void *arg)
{
	struct task *t = arg;
	const struct bus_ops *bus = &t->rt.bus;
	const struct outcome o = runtime_reconcile(&t->rt, t->arena, &t->msg, t->delivery.attempt);
	struct err err = { .code = ERR_NONE };
	bool ok;

	t->rt.in_hand = NULL; /* stop extending the message's deadline */
	if (o.again)	      /* a nak asks for a delayed redelivery */
		ok = bus->nak(bus->self, &t->delivery, o.delay_ms, &err);
	else
		ok = bus->ack(bus->self, &t->delivery, &err);
	if (!ok)
		log_error("ack failed, the message will be redelivered", kv_str("err", err.msg));
}

static void counts_add(struct runtime_counts *to, const struct runtime_counts *more)
{
	to->succeeded += more->succeeded;
	to->failed += more->failed;
	to->applied += more->applied;
	to->cached += more->cached;
	to->unchanged += more->unchanged;
}

static void task_end(struct scheduler *s, struct task *t)
{
	struct root *x = t->root;

	budget_release(&t->rt);
	counts_add(&s->rt->counts, &t->rt.counts);
	DL_DELETE(s->running, t);
	s->n_running--;
	s->spare[s->n_spare++] = t->fiber;
	root_lane(x)->running--;
	x->is_running = false;
	x->is_slow = task_is_slow(s, t);
	x->ended_ms = now_ms(s);
	task_free(s, t);
}

/* Runs when a task has yielded or finished. Saves the task's log context, since the logger has only
 * one. */
static void task_yielded(struct scheduler *s, struct task *t, bool is_waiting)
{
	t->log = log_context_get();
	log_context(NULL, NULL);
	if (!is_waiting)
		task_end(s, t);
}

static void task_resume(struct scheduler *s, struct task *t)
{
	runtime_keep_alive(&t->rt);
	log_context(t->log.key, t->log.traceparent);
	task_yielded(s, t, fiber_resume(t->fiber));
}

static void task_start(struct scheduler *s, struct task *t)
{
	struct lane *lane = root_lane(t->root);

	DL_DELETE(s->waiting, t);
	DL_APPEND(s->running, t);
	s->n_running++;
	lane->running++;
	lane->advanced_ms = now_ms(s);
	t->root->is_running = true;
	t->rt.lane_budget = &lane->budget;
	t->rt.total_budget = &s->budget;
	t->rt.admitted_us = lane->advanced_ms * US_PER_MS;
	t->fiber = s->n_spare > 0 ? s->spare[--s->n_spare] : fiber_new();
	task_yielded(s, t, fiber_start(t->fiber, task_run, t));
}

/* ---- messages ---- */

static struct delivery delivery_copy(struct arena *a, const struct delivery *d)
{
	struct delivery copy = *d;

	copy.subject = arena_dup(a, d->subject);
	copy.data = d->n > 0 ? memcpy(arena_alloc(a, d->n), d->data, d->n) : "";
	copy.reply = arena_dup(a, d->reply);
	copy.id = arena_dup(a, d->id);
	return copy;
}

static void delivery_reject(struct scheduler *s, const struct delivery *d, struct err *err)
{
	log_error("undecodable message rejected", kv_str("subject", d->subject),
		kv_str("err", err->msg));
	if (!s->rt->bus.term(s->rt->bus.self, d, err))
		log_error("cannot reject the message", kv_str("err", err->msg));
}

static struct task *waiting_find(const struct scheduler *s, const struct task *like)
{
	for (struct task *t = s->waiting; t; t = t->next)
		if (t->root == like->root && str_eq(t->delivery.subject, like->delivery.subject))
			return t;
	return NULL;
}

/* Puts the newer task in the older one's place in the queue, and acknowledges the older message. If
 * the newer message is a redelivery of the older one, nothing is acknowledged, because NATS would
 * consider both deliveries done. */
static void waiting_replace(struct scheduler *s, struct task *older, struct task *newer)
{
	const struct delivery *d = &older->delivery;
	struct err ignored = { .code = ERR_NONE };

	DL_PREPEND_ELEM(s->waiting, older, newer);
	if (!d->id || !str_eq(d->id, newer->delivery.id))
		(void)!s->rt->bus.ack(s->rt->bus.self, d, &ignored);
	DL_DELETE(s->waiting, older);
	task_free(s, older);
}

void scheduler_add(struct scheduler *s, const struct delivery *d)
{
	struct arena *a = arena_new();
	struct task *t = arena_alloc(a, sizeof(*t));
	struct err err = { .code = ERR_NONE };
	struct task *older;

	*t = (struct task){ .arena = a, .delivery = delivery_copy(a, d), .rt = *s->rt };
	if (!msg_decode(a, subject_msg_type(d->subject), t->delivery.data, d->n, &t->msg, &err)) {
		arena_free(a);
		delivery_reject(s, d, &err);
		return;
	}
	t->rt.counts = (struct runtime_counts){ 0 };
	t->rt.in_hand = &t->delivery;
	t->rt.kept_alive_us = now_ms(s) * US_PER_MS;
	t->root = root_get(s, a, t->msg.ref);
	t->root->n_tasks++;
	older = waiting_find(s, t);
	if (older)
		waiting_replace(s, older, t);
	else
		DL_APPEND(s->waiting, t);
}

bool scheduler_is_idle(const struct scheduler *s)
{
	return !s->waiting && !s->running;
}

/* Returns whether this replica has a backlog that is making progress. Further messages are then
 * left to other replicas.
 *
 * Tasks in a stuck lane are not counted, so that they cannot hold up the messages of other
 * namespaces.
 *
 * A SERIAL_IN_NAMESPACE service tolerates a longer backlog. One namespace's queue would otherwise
 * hold up the others, and a second replica that worked on the same namespace would only cause
 * conflicts.
 */
static bool backlog_advances(const struct scheduler *s, int64_t now)
{
	const size_t allowed = s->rt->service->serial == SERIAL_IN_NAMESPACE ? SCHEDULER_FIBERS : 0;
	size_t n = 0;

	for (const struct task *t = s->waiting; t && n <= allowed; t = t->next) {
		if (t->root->is_slow || t->root->is_running)
			continue;
		if (now - t->root->tenant->normal.advanced_ms < STUCK_MS)
			n++;
	}
	return n > allowed;
}

bool scheduler_fetch_is_due(const struct scheduler *s)
{
	const int64_t now = now_ms(s);

	return scheduler_is_idle(s) ||
	       (s->n_running < SCHEDULER_FIBERS && now >= s->next_fetch_ms &&
		       !backlog_advances(s, now));
}

bool scheduler_fetch(struct scheduler *s, int timeout_ms, struct err *err)
{
	const struct bus_ops *bus = &s->rt->bus;
	struct vec deliveries = { .n = 0 };

	arena_reset(s->fetched);
	if (!bus->fetch(bus->self, s->fetched, SCHEDULER_LANE,
		    scheduler_is_idle(s) ? timeout_ms : 0, &deliveries, err)) {
		s->next_fetch_ms = now_ms(s) + FETCH_RETRY_MS;
		return false;
	}
	s->has_more = deliveries.n == SCHEDULER_LANE;
	s->next_fetch_ms = now_ms(s) + (s->has_more ? 0 : POLL_MS);
	vec_foreach (const struct delivery *, d, &deliveries)
		scheduler_add(s, d);
	return true;
}

/* ---- scheduling ---- */

static void lanes_count_overdue(struct scheduler *s)
{
	for (const struct task *t = s->running; t; t = t->next)
		root_lane(t->root)->overdue = 0;
	for (const struct task *t = s->running; t; t = t->next)
		root_lane(t->root)->overdue += task_is_slow(s, t);
}

/* Returns whether a SERIAL_IN_CLUSTER service must wait for a running reconcile. Reconciles in a
 * slow lane, or in a lane with an overdue reconcile, are not awaited. */
static bool cluster_must_wait(const struct scheduler *s)
{
	for (const struct task *t = s->running; t; t = t->next)
		if (!t->root->is_slow && root_lane(t->root)->overdue == 0)
			return true;
	return false;
}

/* Returns whether the object's lane may start another reconcile. A serial service runs one at a
 * time, but overdue reconciles in a normal lane are not counted. */
static bool lane_has_room(const struct service *service, const struct root *x)
{
	const struct lane *lane = root_lane(x);

	if (service->serial != SERIAL_NOWHERE && lane->running > (x->is_slow ? 0 : lane->overdue))
		return false;
	return lane->running < (x->is_slow ? SCHEDULER_SLOW_LANE : SCHEDULER_LANE);
}

/* Returns the oldest task of the least busy lane, or NULL if no task may start. */
static struct task *waiting_next(struct scheduler *s)
{
	const struct service *service = s->rt->service;
	struct task *best = NULL;
	size_t fewest = SIZE_MAX;

	if (service->serial != SERIAL_NOWHERE)
		lanes_count_overdue(s);
	if (s->n_running == SCHEDULER_FIBERS ||
		(service->serial == SERIAL_IN_CLUSTER && cluster_must_wait(s)))
		return NULL;
	for (struct task *t = s->waiting; t; t = t->next) {
		const size_t running = root_lane(t->root)->running;

		if (!t->root->is_running && lane_has_room(service, t->root) && running < fewest) {
			best = t;
			fewest = running;
		}
	}
	return best;
}

static void waiting_return_all(struct scheduler *s)
{
	struct err ignored = { .code = ERR_NONE };

	while (s->waiting) {
		struct task *t = s->waiting;

		(void)!s->rt->bus.nak(s->rt->bus.self, &t->delivery, 0, &ignored);
		DL_DELETE(s->waiting, t);
		task_free(s, t);
	}
}

void scheduler_step(struct scheduler *s)
{
	const size_t read_before = s->budget.read.bytes;
	const size_t n_before = s->n_running;
	struct task *t, *next;
	bool some_ended;

	if (signals_stop_requested())
		waiting_return_all(s);
	DL_FOREACH_SAFE(s->running, t, next)
	{
		task_resume(s, t);
	}
	some_ended = s->n_running < n_before;
	while ((t = waiting_next(s)))
		task_start(s, t);
	for (t = s->waiting; t; t = t->next)
		runtime_keep_alive(&t->rt);
	/* Do not wait if a task has ended or released memory, because another task may now be able
	 * to continue. */
	if (s->running && !some_ended && s->budget.read.bytes >= read_before)
		s->wait.wait(s->wait.arg, s->has_more && scheduler_fetch_is_due(s) ? 0 : POLL_MS);
	s->has_more = false;
}

/* ---- life cycle ---- */

struct scheduler *scheduler_new(struct runtime *rt, struct scheduler_wait wait)
{
	struct scheduler *s = zalloc(sizeof(*s));

	s->rt = rt;
	s->wait = wait;
	s->fetched = arena_new();
	return s;
}

static void roots_forget(struct scheduler *s, int64_t ended_before_ms)
{
	struct root *x, *next;

	HASH_ITER(hh, s->roots, x, next)
	{
		if (x->n_tasks == 0 && x->ended_ms < ended_before_ms)
			root_free(s, x);
	}
}

static void spare_fibers_free(struct scheduler *s)
{
	while (s->n_spare > 0)
		fiber_free(s->spare[--s->n_spare]);
}

void scheduler_trim(struct scheduler *s)
{
	roots_forget(s, now_ms(s) - FORGET_SLOW_MS);
	spare_fibers_free(s);
}

static void tasks_abandon(struct scheduler *s, struct task *t)
{
	while (t) {
		struct task *next = t->next;

		if (t->fiber)
			fiber_drop(t->fiber);
		fiber_free(t->fiber);
		task_free(s, t);
		t = next;
	}
}

void scheduler_free(struct scheduler *s)
{
	if (!s)
		return;
	tasks_abandon(s, s->running);
	tasks_abandon(s, s->waiting);
	roots_forget(s, INT64_MAX);
	spare_fibers_free(s);
	arena_free(s->fetched);
	free(s);
}
