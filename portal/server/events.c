#include "portal/server/events.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/bus/ops.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/core/txn.h"

enum {
	RETRY_DELAY_US = 5 * 1000 * 1000,
	ID_DIGITS = 20,
};

struct queued_event {
	STAILQ_ENTRY(queued_event) next;
	struct arena *arena;
	struct bus_message message;
};

STAILQ_HEAD(event_queue, queued_event);

struct events {
	struct event_queue list;
	size_t n;
	uint64_t dropped;
	int64_t due_us;
	bool has_logged_failure;
};

struct events *events_new(void)
{
	struct events *e = calloc(1, sizeof(*e));

	if (!e)
		abort();
	STAILQ_INIT(&e->list);
	return e;
}

static void drop_first(struct events *e)
{
	struct queued_event *w = STAILQ_FIRST(&e->list);

	STAILQ_REMOVE_HEAD(&e->list, next);
	e->n--;
	arena_free(w->arena);
}

void events_free(struct events *e)
{
	if (!e)
		return;
	while (e->n > 0)
		drop_first(e);
	free(e);
}

/* Percent-encodes a header value, as the NATS binding of CloudEvents requires. Headers are ASCII,
 * but names may contain any character. */
static const char *header_text(struct arena *a, const char *text)
{
	struct str s;

	str_init(&s, a, 3 * strlen(text) + 1);
	percent_encode(&s, span_of(text), PERCENT_UNRESERVED "!#$&'()*+,/:;<=>?@[\\]^`{|}");
	return s.ptr;
}

void events_add(struct events *e, const struct txn_event *event, const struct clock_ops *clock)
{
	struct arena *a = arena_new();
	struct queued_event *w = arena_alloc(a, sizeof(*w));
	const char *data = json_text(a, event->data);
	const char *seed = arena_printf(a, "%s/%s/%s/%llx", event->what, event->subject, data,
		(unsigned long long)clock->random(clock->self));

	w->arena = a;
	w->message = (struct bus_message){ .subject = arena_printf(a, "evt.portal.%s", event->what),
		.data = data,
		.n = strlen(data),
		.id = arena_dupn(a, sha256_hex(a, seed, strlen(seed)), ID_DIGITS),
		.ce_type = arena_printf(a, "com.wso2.apim.portal.%s", event->what),
		.ce_source = "/apim.wso2.com/portal-svc",
		.ce_time_ms = clock->now_ms(clock->self),
		.ce_subject = header_text(a, event->subject) };
	w->message.ce_id = w->message.id;
	STAILQ_INSERT_TAIL(&e->list, w, next);
	e->n++;
	if (e->n <= EVENTS_MAX)
		return;
	drop_first(e);
	e->dropped++;
}

void events_publish(struct events *e, const struct bus_ops *bus, int64_t now_us)
{
	struct err err;

	if (e->n == 0 || now_us < e->due_us)
		return;
	while (e->n > 0) {
		if (!bus->publish(bus->self, &STAILQ_FIRST(&e->list)->message, &err)) {
			e->due_us = now_us + RETRY_DELAY_US;
			if (!e->has_logged_failure)
				log_error("publish failed, events are queued",
					kv_str("err", err.msg));
			e->has_logged_failure = true;
			return;
		}
		drop_first(e);
	}
	e->has_logged_failure = false;
}

size_t events_waiting(const struct events *e)
{
	return e->n;
}

uint64_t events_dropped(const struct events *e)
{
	return e->dropped;
}
