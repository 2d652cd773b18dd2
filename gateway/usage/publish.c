#include "gateway/usage/publish.h"

#include <inttypes.h>
#include <stdio.h>

#include "gateway/usage/collect.h"
#include "gateway/usage/login.h"
#include "gateway/usage/tally.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/bus/bus.h"
#include "lib/bus/topology.h"
#include "lib/msg/subject.h"

enum {
	RETRY_MS = 200,
	ENVELOPE = 1024, /* of BUS_MAX_MESSAGE, for headers */
};

struct publisher {
	struct arena *arena;
	struct publish_options options;
	struct bus *bus; /* NULL: to be opened */
	uint64_t run;	 /* makes ids differ from those of other runs */
	uint64_t serial;
	int64_t ends_ms; /* monotonic; 0: not known yet */
	bool is_told;	 /* that the bus is away */
};

static int64_t monotonic_ms(void)
{
	struct clock_ops clock = clock_real();

	return clock.monotonic_us(clock.self) / 1000;
}

static bool open_bus(struct publisher *p, struct err *err)
{
	p->bus = login_open(p->options.url, p->options.folder, NULL, err);
	return p->bus != NULL;
}

struct publisher *publisher_new(const struct publish_options *o, struct err *err)
{
	struct arena *a = arena_new();
	struct publisher *p = arena_alloc(a, sizeof(*p));
	struct clock_ops clock = clock_real();

	*p = (struct publisher){ .arena = a, .options = *o, .run = clock.random(clock.self) };
	if (open_bus(p, err))
		return p;
	arena_free(a);
	return NULL;
}

void publisher_free(struct publisher *p)
{
	bus_free(p->bus);
	arena_free(p->arena);
}

/* ---- one event ---- */

static void tell(struct publisher *p, const struct err *why)
{
	if (why && !p->is_told)
		(void)fprintf(stderr, "gateway-usage: publish failed, will retry: %s\n", why->msg);
	if (!why && p->is_told)
		(void)fputs("gateway-usage: publishing works again\n", stderr);
	p->is_told = why != NULL;
}

static bool try_once(struct publisher *p, const struct bus_message *m, struct err *err)
{
	struct bus_ops ops;

	if (!p->bus && !open_bus(p, err))
		return false;
	ops = bus_ops(p->bus);
	if (ops.publish(ops.self, m, err))
		return true;
	if (err->code == ERR_DENIED) {
		bus_free(p->bus);
		p->bus = NULL;
	}
	return false;
}

/* Collecting has ended, and so has the time for last words. */
static bool is_over(struct publisher *p, struct collector *c)
{
	int64_t now = monotonic_ms();

	if (p->ends_ms == 0 && collector_has_ended(c))
		p->ends_ms = now + p->options.last_words_ms;
	return p->ends_ms != 0 && now >= p->ends_ms;
}

/* No time mends these. */
static bool is_hopeless(const struct err *err)
{
	return err->code == ERR_LIMIT || err->code == ERR_BUG || err->code == ERR_INVALID;
}

/* True when it is stored. Tries for as long as c is collecting, and a moment more. */
static bool publish(struct publisher *p, const struct tally_event *e, struct collector *c)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct clock_ops clock = clock_real();
	const char *api = *e->member ? e->member : p->options.api;
	struct bus_message m = { .subject = subject_for(a, "evt.usage", p->options.ns, api),
		.data = e->data,
		.n = strlen(e->data),
		.id = arena_printf(a, "%016" PRIx64 "-%" PRIu64, p->run, ++p->serial),
		.ce_type = "com.wso2.apim.usage",
		.ce_source = "/apim.wso2.com/gateway",
		.ce_time_ms = clock.now_ms(clock.self),
		.ce_subject = arena_printf(a, "%s/%s", p->options.ns, api) };
	struct err err;

	m.ce_id = m.id;
	while (!try_once(p, &m, &err)) {
		tell(p, &err);
		if (is_hopeless(&err) || is_over(p, c))
			return false;
		collector_pause(c, RETRY_MS);
	}
	tell(p, NULL);
	return true;
}

void publish_tally(struct publisher *p, const struct tally *t, struct collector *c,
	uint64_t *ret_published, uint64_t *ret_lost)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct clock_ops clock = clock_real();
	struct vec events = { 0 };

	*ret_published = *ret_lost = 0;
	tally_tell(t, a, p->options.gateway, clock.now_ms(clock.self), BUS_MAX_MESSAGE - ENVELOPE,
		&events);
	vec_foreach (const struct tally_event *, e, &events) {
		if (publish(p, e, c)) {
			*ret_published += e->requests;
		} else {
			*ret_lost += e->requests;
			collector_lose(c, e->member, e->requests);
		}
	}
}
