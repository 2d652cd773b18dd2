#include "portal/server/bills.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/bus/admin.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"

enum {
	FULL_PERCENT = 95,
	MIGRATION_BYTES = 128 * 1024, /* of one batch */
};

bool bills_mark(struct bus *b, const char *month, const char *mark, int64_t now_s, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *json =
		json_format(a, "{'mark':%s,'day':%s}", mark, clock_date(a, now_s));
	struct bus_record r = { .subject = month_mark_subject(a, month, json),
		.text = json_text(a, json) };

	return bus_write_one(b, &r, err) || err->code == ERR_CONFLICT;
}

/* ---- room ---- */

/* Sets *ret to the month of the first record that matches, and leaves it if none does. */
static bool first_month_read(
	struct bus *b, struct arena *a, const char *month, const char **ret, struct err *err)
{
	const struct bus_range range = { .stream = BUS_STREAM_BILLS,
		.filter = arena_printf(a, MONTH_PREFIX "%s.>", month),
		.max_bytes = 1 };
	struct vec records = { 0 };
	bool more;

	if (!bus_read(b, a, &range, &records, &more, err))
		return false;
	if (records.n > 0)
		*ret = month_of_subject(a, ((const struct bus_record *)records.at[0])->subject);
	return true;
}

/* Finds the oldest month. Events can arrive up to TOTAL_DAYS late, so it can be that much older
 * than the month of the stream's first record. */
static bool oldest_month_read(struct bus *b, struct arena *a, const char **ret, struct err *err)
{
	const int days_per_step = 28; /* skips no month */
	int64_t start_s;

	if (!first_month_read(b, a, "*", ret, err))
		return false;
	if (!clock_parse(arena_printf(a, "%s-01", *ret), &start_s))
		return true;
	for (int64_t days = days_per_step; days < TOTAL_DAYS + days_per_step; days += days_per_step)
		if (!first_month_read(b, a, month_of(a, start_s - days * TOTAL_DAY_S), ret, err))
			return false;
	return true;
}

bool bills_make_room(struct bus *b, const char *open_month, bool *ret_has_room, struct err *err)
{
	for (;;) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *month = open_month;
		struct bus_stream_state state;

		if (!bus_stream_state(b, BUS_STREAM_BILLS, &state, err))
			return false;
		*ret_has_room =
			state.max_bytes <= 0 || state.bytes * 100 < state.max_bytes * FULL_PERCENT;
		if (!*ret_has_room && !oldest_month_read(b, a, &month, err))
			return false;
		if (strcmp(month, open_month) >= 0)
			return true;
		/* The marks go first, so that a part of a month never looks complete. */
		if (!bus_purge(b, BUS_STREAM_BILLS, month_marks_filter(a, month), err) ||
			!bus_purge(b, BUS_STREAM_BILLS, arena_printf(a, MONTH_PREFIX "%s.>", month),
				err))
			return false;
		log_info("oldest bill deleted to make room", kv_str("month", month));
	}
}

/* ---- migration ---- */

/* Merges up to BUS_MAX_BATCH converted records into the stream. Starts at *next and advances it. */
static bool batch_merge(struct bus *b, const struct json **next, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec subjects = { 0 };
	struct vec stored = { 0 };
	struct vec changed = { 0 };

	for (const struct json *m = *next; m && subjects.n < BUS_MAX_BATCH; m = json_next(m))
		vec_add(a, &subjects, arena_dup(a, json_key(m)));
	if (!bus_read_last(b, a, BUS_STREAM_BILLS, &subjects, &stored, err))
		return false;
	vec_foreach (const char *, subject, &subjects) {
		struct bus_record *r = bus_record_of(a, &stored, subject);

		r->text = month_merge(a, r->text, *next);
		if (r->text)
			vec_add(a, &changed, r);
		*next = json_next(*next);
	}
	return bus_write(b, &changed, err);
}

bool bills_migrate(struct bus *b, int64_t *after, bool *ret_more, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct bus_range range = { .stream = BUS_STREAM_TOTALS,
		.filter = MONTH_LEGACY_PREFIX ">",
		.after = *after,
		.max_bytes = MIGRATION_BYTES };
	struct json *converted = json_object(a);
	struct vec legacy = { 0 };

	if (!bus_read(b, a, &range, &legacy, ret_more, err))
		return false;
	vec_foreach (const struct bus_record *, r, &legacy) {
		json_foreach (record, month_convert(a, r->subject, r->text))
			json_append(a, converted, json_key(record), json_dup(a, record));
		*after = r->sequence;
	}
	for (const struct json *next = json_first(converted); next;)
		if (!batch_merge(b, &next, err))
			return false;
	return true;
}
