/* Aggregation runs in rounds (add_events). A round reads the cursor, reads the events after it,
 * adds them to the stored totals and advances the cursor. The cursor is itself a record in TOTALS,
 * and also serves as the lease. A write fails with ERR_CONFLICT if another replica has changed the
 * record. An interrupted round can be repeated, because each total stores the position of its last
 * event. */
#include "portal/server/totals.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/server/audit.h"
#include "portal/server/bills.h"
#include "portal/server/mailer.h"
#include "portal/token/revocation/orphans.h"
#include "portal/usage/callers.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"

#define USAGE_FILTER "evt.usage.>"
/* The step by which cursor.base grows. It exceeds any sequence number that a stream reaches. */
#define POSITIONS_OF_A_STREAM INT64_C(1000000000000)

enum {
	LEASE_S = 20,
	LATE_EVENTS_S = 60, /* how long to wait for late events before closing a month */
	IDLE_ROUND_S = 20,  /* the time between full rounds while no event arrives */
	MIN_PAUSE_US = 2 * 1000 * 1000,
	MAX_PAUSE_US = 15 * 1000 * 1000,
	/* The pause grows with the duration of a round, because each total is a disk write on the
	 * bus. */
	PAUSE_PER_WORK = 10,
	ROUND_BYTES = 2 * 1024 * 1024, /* of the events that one round reads */
};

struct totals {
	struct bus *bus;
	struct portal *portal;
	struct kube_ops kube;
	struct mailer *mailer;
	struct clock_ops clock;
	int64_t id; /* of this replica */
	struct fiber *fiber;
	bool is_running;
	bool is_failing; /* the last round failed, and the error has been logged */
	bool is_full;	 /* BILLS has refused a total, and that has been logged */
	uint64_t failures;
	int64_t due_us;	       /* when the next round may start */
	int64_t idle_sequence; /* the end of USAGE at the last round that found no events */
	int64_t idle_since_s;  /* the time of that round */
};

struct totals *totals_new(struct bus *bus, struct portal *portal, struct kube_ops kube,
	struct mailer *mailer, struct clock_ops clock)
{
	struct totals *x = calloc(1, sizeof(*x));

	if (!x)
		abort();
	*x = (struct totals){ .bus = bus,
		.portal = portal,
		.kube = kube,
		.mailer = mailer,
		.clock = clock,
		.id = (uint32_t)clock.random(clock.self),
		.fiber = fiber_new() };
	return x;
}

void totals_free(struct totals *x)
{
	if (!x)
		return;
	if (x->is_running)
		fiber_drop(x->fiber);
	fiber_free(x->fiber);
	free(x);
}

uint64_t totals_failures(const struct totals *x)
{
	return x->failures;
}

static int64_t now_s(const struct totals *x)
{
	return x->clock.now_ms(x->clock.self) / 1000;
}

/* ---- the cursor ---- */

/* Records how far the events of the stream USAGE have been added to the totals, and which replica
 * holds the lease to add more. */
struct cursor {
	struct bus_record record;
	int64_t after; /* the last sequence number of USAGE that has been added */
	/* An event's position is base plus its sequence number. The base grows when USAGE is
	 * recreated, so positions never decrease. */
	int64_t base;
	int64_t holder;	   /* the id of the replica that holds the lease, or -1 */
	int64_t until_s;   /* when the lease expires */
	const char *month; /* the month that is still open, or NULL before the first one */
	/* BILLS has the monthly totals of earlier releases. Those releases drop this member when
	 * they write the cursor, and their backups lack it, so the migration then runs again. */
	bool is_migrated;
	bool has_consumers; /* the cursor's last writer counted the calls of consumers */
};

static bool cursor_read(struct totals *x, struct arena *a, struct cursor *ret, struct err *err)
{
	struct vec subjects = { .n = 0 };
	struct vec found = { .n = 0 };
	const struct json *json;
	struct err ignored;

	vec_add(a, &subjects, arena_dup(a, BUS_USAGE_CURSOR));
	if (!bus_read_last(x->bus, a, BUS_STREAM_TOTALS, &subjects, &found, err))
		return false;
	ret->record = found.n > 0
			      ? *(struct bus_record *)found.at[0]
			      : (struct bus_record){ .subject = BUS_USAGE_CURSOR, .text = "{}" };
	json = json_parse(a, ret->record.text, strlen(ret->record.text), &ignored);
	ret->after = json_get_int(json, "after", 0);
	ret->base = json_get_int(json, "base", 0);
	ret->holder = json_get_int(json, "holder", -1);
	ret->until_s = json_get_int(json, "until", 0);
	ret->month = json_get_str(json, "month");
	ret->is_migrated = json_get_bool(json, "migrated", false);
	ret->has_consumers = json_get_bool(json, "consumers", found.n == 0);
	return true;
}

/* Stores the cursor, which also takes or renews the lease for this replica. */
static bool cursor_write(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	struct vec one = { .n = 0 };

	c->holder = x->id;
	c->until_s = now_s(x) + LEASE_S;
	c->record.text = json_text(a,
		json_format(a,
			"{'after':%l,'base':%l,'holder':%l,'until':%l,'month':%s,'migrated':%b,'consumers':%b}",
			c->after, c->base, c->holder, c->until_s, c->month, c->is_migrated,
			c->has_consumers));
	vec_add(a, &one, &c->record);
	return bus_write(x->bus, &one, err);
}

/* Takes or renews the lease, unless this replica holds it and more than half of its time is
 * left. */
static bool cursor_hold(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	if (c->holder == x->id && c->until_s > now_s(x) + LEASE_S / 2)
		return true;
	return cursor_write(x, a, c, err);
}

/* Marks the open month and the current one as incomplete. */
static bool cursor_mark_months(
	struct totals *x, struct arena *a, struct cursor *c, const char *mark, struct err *err)
{
	const char *month = month_of(a, now_s(x));

	if (!c->month)
		c->month = month;
	return bills_mark(x->bus, c->month, mark, now_s(x), err) &&
	       bills_mark(x->bus, month, mark, now_s(x), err);
}

static bool cursor_mark_gap(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	return cursor_mark_months(x, a, c, MONTH_GAP, err);
}

/* Opens the first month. Stored bills show that an earlier cursor was lost, and maybe events too.
 */
static bool cursor_begin(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	struct bus_stream_state bills;

	c->month = month_of(a, now_s(x));
	return bus_stream_state(x->bus, BUS_STREAM_BILLS, &bills, err) &&
	       (bills.messages == 0 || cursor_mark_gap(x, a, c, err));
}

/* Closes the open month if it is over. Call it only when all events have been added. */
static bool cursor_close_month(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	const char *open_month = c->month;

	c->month = month_of(a, now_s(x) - LATE_EVENTS_S);
	/* Months such as "2026-11" sort in chronological order. */
	if (!open_month || strcmp(c->month, open_month) <= 0)
		return true;
	return bills_mark(x->bus, open_month, MONTH_END, now_s(x), err) &&
	       bills_mark(x->bus, c->month, MONTH_BEGIN, now_s(x), err) &&
	       cursor_write(x, a, c, err);
}

/* Moves the cursor back to a stream USAGE that ends before it, and records that events may have
 * been lost. Such a stream was recreated, or restored from an older snapshot than TOTALS. Its
 * events from before the cursor's last write have been counted. */
static bool cursor_rewind(
	struct totals *x, struct arena *a, struct cursor *c, int64_t last, struct err *err)
{
	const struct bus_range range = { .stream = BUS_STREAM_USAGE,
		.filter = USAGE_FILTER,
		.since_s = c->until_s - LEASE_S,
		.max_bytes = 1 };
	struct vec later = { .n = 0 };
	bool more;

	if (!bus_read(x->bus, a, &range, &later, &more, err))
		return false;
	c->base += POSITIONS_OF_A_STREAM;
	c->after = later.n > 0 ? ((const struct bus_record *)later.at[0])->sequence - 1 : last;
	return cursor_mark_gap(x, a, c, err) && cursor_write(x, a, c, err);
}

/* Copies the monthly totals of an earlier release into BILLS. This precedes all other writes,
 * because a new daily total could evict them. */
static bool cursor_migrate(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	const char *open_month = c->month ? c->month : month_of(a, now_s(x));
	int64_t after = 0;
	bool has_room;

	for (bool more = true; more;)
		if (!bills_make_room(x->bus, open_month, &has_room, err) ||
			!bills_migrate(x->bus, &after, &more, err) ||
			(more && !cursor_hold(x, a, c, err)))
			return false;
	c->is_migrated = true;
	/* A new installation gets its cursor with the first event. */
	return (c->record.sequence == 0 && after == 0) || cursor_write(x, a, c, err);
}

/* Deals with what a restore or an earlier release has left, before events are added. */
static bool cursor_recover(struct totals *x, struct arena *a, struct cursor *c, struct err *err)
{
	struct bus_stream_state usage;

	if (!bus_stream_state(x->bus, BUS_STREAM_USAGE, &usage, err))
		return false;
	if (usage.last_sequence < c->after && !cursor_rewind(x, a, c, usage.last_sequence, err))
		return false;
	if (!c->is_migrated && !cursor_migrate(x, a, c, err))
		return false;
	if (c->has_consumers)
		return true;
	c->has_consumers = true;
	return cursor_mark_months(x, a, c, MONTH_CONSUMERS_GAP, err) && cursor_write(x, a, c, err);
}

/* ---- orphans ---- */

struct orphans_run {
	struct txn txn;
	struct vec applications; /* const char * */
};

static void orphans_handle(struct txn *t)
{
	orphans_suspend(t, &((struct orphans_run *)t)->applications);
}

/* Suspends the lines' orphans, and returns whether there are any. A failure does not hold up the
 * bills, because an orphan's next call repeats the attempt. */
static bool orphans_check(struct totals *x, struct arena *a, const struct vec *lines)
{
	struct orphans_run *run = arena_alloc(a, sizeof(*run));
	struct map seen = { 0 };

	vec_foreach (struct usage_line *, l, lines)
		if (l->orphan && !map_get(&seen, span_of(l->orphan))) {
			map_set(a, &seen, span_of(l->orphan), l);
			vec_add(a, &run->applications, arena_dup(a, l->orphan));
		}
	if (run->applications.n == 0)
		return false;
	run->txn = (struct txn){ .arena = a,
		.portal = x->portal,
		.caller.user = "portal-svc",
		.now_s = now_s(x),
		.clock = &x->clock };
	txn_run(&run->txn, orphans_handle, &x->kube);
	audit_log(&run->txn);
	if (run->txn.response.status >= 400)
		log_error("background task failed, will retry", kv_str("what", "orphans"),
			kv_str("err", run->txn.response.body));
	return true;
}

/* Notes in the bill each day with calls of orphans. */
static bool orphans_mark(
	struct totals *x, struct arena *a, const struct vec *lines, struct err *err)
{
	struct map days = { 0 };

	vec_foreach (struct usage_line *, l, lines) {
		const int64_t day = l->time_s / TOTAL_DAY_S;

		if (!l->orphan || map_get(&days, MAP_KEY(day)))
			continue;
		map_set(a, &days, MAP_KEY(day), l);
		if (!bills_mark(x->bus, month_of(a, l->time_s), MONTH_ORPHANS, l->time_s, err))
			return false;
	}
	return true;
}

/* ---- adding up ---- */

/* Sorts by subject, and the oldest line of each subject first. */
static int line_compare(const void *x, const void *y)
{
	const struct usage_line *a = *(const struct usage_line *const *)x;
	const struct usage_line *b = *(const struct usage_line *const *)y;
	const int order = strcmp(a->subject, b->subject);

	return order ? order : (a->position > b->position) - (a->position < b->position);
}

/* Copies the lines for the further records to which they add, and sorts all by subject. */
static void lines_distribute(struct arena *a, struct vec *lines)
{
	const struct vec counts = callers_count_lines(a, lines);

	month_lines_add(a, lines);
	vec_foreach (struct usage_line *, l, &counts)
		vec_add(a, lines, l);
	if (lines->n > 0)
		qsort(lines->at, lines->n, sizeof(void *), line_compare);
}

/* Adds the lines to a daily total, and queues a mail notice if a quota is nearly or fully used.
 * Returns the new total, or NULL if all lines were already counted. */
static const char *day_add(
	struct totals *x, struct arena *a, const char *stored, const struct vec *lines)
{
	const struct usage_line *first = lines->at[0];

	if (first->is_count)
		return callers_count_add(a, stored, lines);
	struct json *alert = total_quota_alert(a, stored, lines);

	if (alert) {
		json_set_str(a, alert, "kind", NOTICE_QUOTA);
		mailer_add(x->mailer, alert);
	}
	return total_add(a, stored, lines);
}

/* The lines of up to BUS_MAX_BATCH totals, which are either all daily or all monthly. */
struct batch {
	bool is_monthly;
	struct vec subjects;
	struct vec lines[BUS_MAX_BATCH]; /* of each subject */
};

/* Takes a batch from lines that are sorted by subject. Starts at index *next and advances it. */
static struct batch *batch_take(struct arena *a, const struct vec *lines, size_t *next)
{
	struct batch *b = arena_alloc(a, sizeof(*b));

	for (; *next < lines->n; ++*next) {
		struct usage_line *l = lines->at[*next];
		const bool is_monthly = str_starts(l->subject, MONTH_PREFIX);
		const size_t n = b->subjects.n;

		if (n == 0 || !str_eq(l->subject, b->subjects.at[n - 1])) {
			if (n == BUS_MAX_BATCH || (n > 0 && is_monthly != b->is_monthly))
				break;
			b->is_monthly = is_monthly;
			vec_add(a, &b->subjects, arena_dup(a, l->subject));
		}
		vec_add(a, &b->lines[b->subjects.n - 1], l);
	}
	return b;
}

/* Notes in its month's bill that a new total did not fit. */
static bool total_refuse(struct totals *x, struct arena *a, const char *subject, struct err *err)
{
	if (!x->is_full)
		log_error("no room for new rows of the bill, raise bus.volumeSize",
			kv_str("month", month_of_subject(a, subject)));
	x->is_full = true;
	return bills_mark(x->bus, month_of_subject(a, subject), MONTH_GAP, now_s(x), err);
}

/* Adds the next batch of lines to their totals. */
static bool add_batch(struct totals *x, const char *open_month, const struct vec *lines,
	size_t *next, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct batch *b = batch_take(a, lines, next);
	const char *stream = b->is_monthly ? BUS_STREAM_BILLS : BUS_STREAM_TOTALS;
	struct vec stored = { .n = 0 };
	struct vec changed = { .n = 0 };
	bool has_room = true;

	if ((b->is_monthly && !bills_make_room(x->bus, open_month, &has_room, err)) ||
		!bus_read_last(x->bus, a, stream, &b->subjects, &stored, err))
		return false;
	if (b->is_monthly && has_room)
		x->is_full = false;
	for (size_t i = 0; i < b->subjects.n; i++) {
		struct bus_record *r = bus_record_of(a, &stored, b->subjects.at[i]);

		if (!b->is_monthly)
			r->text = day_add(x, a, r->text, &b->lines[i]);
		else if (r->text || has_room)
			r->text = month_add(a, r->text, &b->lines[i]);
		else if (!total_refuse(x, a, r->subject, err))
			return false;
		if (r->text)
			vec_add(a, &changed, r);
	}
	return bus_write(x->bus, &changed, err);
}

/* Checks that the API in the event's header is in the namespace of the event's subject. The bus
 * limits a gateway to the subjects of its namespace, but does not check headers. */
static bool is_from_its_namespace(struct arena *a, const struct bus_record *event)
{
	const char *api = event->ce_subject; /* "<namespace>/<API>" */

	return api && str_starts(event->subject,
			      arena_printf(a, "evt.usage.%.*s.", (int)strcspn(api, "/"), api));
}

/* Sets *ret to the events' lines. Returns false if some calls could not be counted. */
static bool lines_read(struct totals *x, struct arena *a, const struct cursor *c,
	const struct vec *events, struct vec *ret)
{
	bool is_complete = true;

	*ret = (struct vec){ .n = 0 };
	vec_foreach (const struct bus_record *, e, events) {
		const struct usage_event event = {
			.gateway = e->ce_subject, .text = e->text, .position = c->base + e->sequence
		};

		if (is_from_its_namespace(a, e) &&
			!usage_event_read(a, x->portal, &event, now_s(x), ret))
			is_complete = false;
	}
	return is_complete;
}

/* Adds the next events to the totals, unless another replica holds the lease. Sets *ret_more if
 * further events are waiting. */
static bool add_events(struct totals *x, bool *ret_more, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct bus_range range = {
		.stream = BUS_STREAM_USAGE, .filter = USAGE_FILTER, .max_bytes = ROUND_BYTES
	};
	struct vec events = { .n = 0 };
	struct vec lines = { .n = 0 };
	struct cursor c;
	int64_t last;
	bool is_complete;

	x->idle_since_s = 0;
	if (!cursor_read(x, a, &c, err))
		return false;
	if (c.holder != x->id && now_s(x) < c.until_s)
		return true;
	if (!cursor_recover(x, a, &c, err))
		return false;
	range.after = c.after;
	if (!bus_read(x->bus, a, &range, &events, ret_more, err))
		return false;
	if (events.n == 0) {
		x->idle_sequence = c.after;
		x->idle_since_s = now_s(x);
		return cursor_close_month(x, a, &c, err);
	}
	last = ((const struct bus_record *)events.at[events.n - 1])->sequence;
	if (!c.month && !cursor_begin(x, a, &c, err))
		return false;
	is_complete = lines_read(x, a, &c, &events, &lines);
	/* The check may have found applications that the cache lacked. */
	if (orphans_check(x, a, &lines))
		is_complete = lines_read(x, a, &c, &events, &lines);
	/* Events may also be missing if sequence numbers were skipped. */
	if ((!is_complete || last - c.after != (int64_t)events.n) &&
		!cursor_mark_gap(x, a, &c, err))
		return false;
	if (!orphans_mark(x, a, &lines, err))
		return false;
	lines_distribute(a, &lines);
	for (size_t next = 0; next < lines.n;)
		if (!cursor_hold(x, a, &c, err) || !add_batch(x, c.month, &lines, &next, err))
			return false;
	c.after = last;
	if (!cursor_write(x, a, &c, err))
		return false;
	if (*ret_more)
		return true;
	return cursor_close_month(x, a, &c, err);
}

/* Returns whether a round would find no events. This takes one request, and a round takes three. */
static bool usage_is_unchanged(struct totals *x)
{
	struct bus_stream_state usage;
	struct err ignored;

	return !x->is_failing && llabs(now_s(x) - x->idle_since_s) < IDLE_ROUND_S &&
	       bus_stream_state(x->bus, BUS_STREAM_USAGE, &usage, &ignored) &&
	       usage.last_sequence == x->idle_sequence;
}

static void run_round(void *arg)
{
	struct totals *x = arg;
	const int64_t since_us = x->clock.monotonic_us(x->clock.self);
	struct err err;
	bool more = false;
	const bool ok = usage_is_unchanged(x) || add_events(x, &more, &err);
	/* A conflict only means that another replica took the lease. */
	const bool failed = !ok && err.code != ERR_CONFLICT;
	const int64_t now_us = x->clock.monotonic_us(x->clock.self);
	const int64_t pause_us = MIN_PAUSE_US + (now_us - since_us) * PAUSE_PER_WORK;

	if (failed && !x->is_failing)
		log_error("usage aggregation failed, will retry", kv_str("err", err.msg));
	x->is_failing = failed;
	if (failed)
		x->failures++;
	/* Pause, unless the round succeeded and more events are waiting. */
	if (!ok || !more)
		x->due_us = now_us + (pause_us < MAX_PAUSE_US ? pause_us : MAX_PAUSE_US);
}

bool totals_turn(struct totals *x, bool may_begin)
{
	if (x->is_running)
		x->is_running = fiber_resume(x->fiber);
	if (!x->is_running && may_begin && x->clock.monotonic_us(x->clock.self) >= x->due_us)
		x->is_running = fiber_start(x->fiber, run_round, x);
	return x->is_running;
}
