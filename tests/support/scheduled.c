#include "tests/support/scheduled.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/msg/msg.h"
#include "lib/svc/log.h"
#include "lib/svc/scheduler.h"
#include "tests/support/unit.h"

struct scheduled *scheduled;

static void settle(const char *how, const struct delivery *d)
{
	size_t n = strlen(scheduled->settled);

	(void)snprintf(
		scheduled->settled + n, sizeof(scheduled->settled) - n, "%s %s; ", how, d->subject);
}

static bool ack(void *self UNUSED, const struct delivery *d, struct err *err UNUSED)
{
	settle("ack", d);
	return true;
}

static bool nak(
	void *self UNUSED, const struct delivery *d, int64_t ms UNUSED, struct err *e UNUSED)
{
	settle("nak", d);
	return true;
}

static bool term(void *self UNUSED, const struct delivery *d, struct err *err UNUSED)
{
	settle("term", d);
	return true;
}

static bool fetch(void *self UNUSED, struct arena *a, size_t max, int timeout_ms, struct vec *ret,
	struct err *err UNUSED)
{
	assert_true(timeout_ms == 0 || scheduler_is_idle(scheduled->scheduler));
	while (ret->n < max && scheduled->fetched < scheduled->deliveries.n)
		vec_add(a, ret, scheduled->deliveries.at[scheduled->fetched++]);
	return true;
}

static void advance_clock(void *arg UNUSED, int timeout_ms)
{
	scheduled->memory.now_ms += timeout_ms;
}

void scheduled_step(struct scheduled *f)
{
	struct err err;

	if (scheduler_fetch_is_due(f->scheduler))
		assert_true(scheduler_fetch(f->scheduler, 1000, &err));
	scheduler_step(f->scheduler);
}

void scheduled_run_all(struct scheduled *f)
{
	do
		scheduled_step(f);
	while (!scheduler_is_idle(f->scheduler) || f->fetched < f->deliveries.n);
}

void scheduled_start(struct scheduled *f, const struct service *s)
{
	*f = (struct scheduled){ .arena = arena_new() };
	scheduled = f;
	memory_init(&f->memory, f->arena);
	f->rt = (struct runtime){ .service = s,
		.kube = memory_kube(&f->memory),
		.bus = memory_bus(&f->memory),
		.clock = memory_clock(&f->memory),
		.system_ns = "wso2-system",
		.instance = "x" };
	f->rt.bus.ack = ack;
	f->rt.bus.nak = nak;
	f->rt.bus.term = term;
	f->rt.bus.fetch = fetch;
	f->scheduler = scheduler_new(&f->rt, (struct scheduler_wait){ advance_clock, NULL });
	log_open("test", LOG_ERROR);
}

void scheduled_end(struct scheduled *f)
{
	scheduler_trim(f->scheduler);
	scheduler_free(f->scheduler);
	arena_free(f->arena);
}

void scheduled_publish(struct scheduled *f, const char *subject, const char *ns, const char *name)
{
	struct delivery *d = arena_alloc(f->arena, sizeof(*d));
	struct msg wake = { .ref = { KIND_API, ns, name }, .cause = "test" };

	*d = (struct delivery){ .subject = subject, .attempt = 1 };
	msg_encode(f->arena, &wake, &d->data, &d->n);
	vec_add(f->arena, &f->deliveries, d);
}
