#include "portal/server/totals_reader.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"

#define MIGRATING "the monthly totals of an earlier release are being migrated"

enum {
	REPORT_BYTES = 16 * 1024 * 1024,
	MAX_READERS = 2,	  /* limits the memory of concurrent reports */
	MAX_WAITING = 16,	  /* more waiting reports would crowd out token requests */
	SCAN_BYTES = 1024 * 1024, /* of one read of monthly totals */
};

/* Sorts by subject, and the newest record of each subject first. */
static int record_compare(const void *x, const void *y)
{
	const struct bus_record *a = *(const struct bus_record *const *)x;
	const struct bus_record *b = *(const struct bus_record *const *)y;
	const int order = strcmp(a->subject, b->subject);

	return order ? order : (a->sequence < b->sequence) - (a->sequence > b->sequence);
}

/* Logs the error, which names subjects of the bus, and returns a message for the user. */
static const char *failure_of(const struct err *err)
{
	if (str_eq(err->msg, MIGRATING))
		return "usage cannot be read now, because " MIGRATING ": try again later";
	log_error("usage cannot be read", kv_str("err", err->msg));
	return "usage cannot be read now: try again later; API calls are not affected";
}

/* Returns the start of the earliest day among these daily totals, but at most latest_s. */
static int64_t earliest_day(const struct vec *records, int64_t latest_s)
{
	vec_foreach (const struct bus_record *, r, records) {
		const char *dot = strrchr(r->subject, '.');
		int64_t day_s;

		if (dot && clock_parse(dot + 1, &day_s) && day_s < latest_s)
			latest_s = day_s;
	}
	return latest_s;
}

/* Sets wanted->first_day_s. The statistics begin later than the query if the stream is new, or if
 * it is full and evicts its oldest records. `found` has the records that match the query. */
static bool first_day_read(struct bus *b, struct arena *a, struct txn_totals *wanted,
	const struct vec *found, struct err *err)
{
	const struct bus_range range = {
		.stream = BUS_STREAM_TOTALS, .filter = total_filter(a, "*", "*"), .max_bytes = 1
	};
	struct bus_stream_state s;
	struct vec oldest = { 0 };
	int64_t day_s;
	bool more;

	if (!bus_stream_state(b, BUS_STREAM_TOTALS, &s, err))
		return false;
	if (s.messages == 0) {
		wanted->first_day_s = INT64_MAX;
		return true;
	}
	/* To return an older record, the server would load a block that the query does not need. */
	if (s.first_s < wanted->since_s)
		return true;
	if (!bus_read(b, a, &range, &oldest, &more, err))
		return false;
	/* The totals of late events belong to an earlier day than that of their write. */
	day_s = earliest_day(&oldest, s.first_s - s.first_s % TOTAL_DAY_S);
	if (s.max_bytes > 0 && s.bytes + BUS_MAX_MESSAGE > s.max_bytes)
		wanted->first_day_s = day_s + TOTAL_DAY_S; /* a part of that day has been evicted */
	else
		wanted->first_day_s = earliest_day(found, day_s);
	return true;
}

/* Reads daily totals once fewer than MAX_READERS fibers are reading. Returns an error message, or
 * NULL on success. */
static const char *days_read(
	struct totals_reader *x, struct arena *a, struct txn_totals *wanted, struct vec *ret)
{
	const struct bus_range range = { .stream = BUS_STREAM_TOTALS,
		.filter = wanted->filter,
		.since_s = wanted->since_s,
		.max_bytes = REPORT_BYTES };
	struct err err;
	bool more;
	bool ok;

	if (x->waiting == MAX_WAITING)
		return "too many usage reports at the same time: try again";
	x->waiting++;
	while (x->readers == MAX_READERS)
		fiber_wait();
	x->waiting--;
	x->readers++;
	ok = bus_read(x->bus, a, &range, ret, &more, &err) &&
	     first_day_read(x->bus, a, wanted, ret, &err);
	x->readers--;
	if (!ok)
		return failure_of(&err);
	return more ? "there is too much usage for one report: choose fewer days" : NULL;
}

/* Fails while BILLS may lack calls that an earlier release has counted. */
static bool migration_check(struct bus *b, struct arena *a, struct err *err)
{
	struct vec subjects = { 0 };
	struct vec found = { 0 };

	vec_add(a, &subjects, arena_dup(a, BUS_USAGE_CURSOR));
	if (!bus_read_last(b, a, BUS_STREAM_TOTALS, &subjects, &found, err))
		return false;
	vec_foreach (const struct bus_record *, cursor, &found)
		if (!json_get_bool(json_parse(a, cursor->text, cursor->n, err), "migrated", false))
			return err_set(err, ERR_UNAVAILABLE, MIGRATING);
	return true;
}

/* Reads any number of monthly totals that match a filter. */
static bool months_scan(
	struct bus *b, struct arena *a, const char *filter, struct vec *ret, struct err *err)
{
	struct bus_range range = {
		.stream = BUS_STREAM_BILLS, .filter = filter, .max_bytes = SCAN_BYTES
	};
	bool more;

	while (bus_read(b, a, &range, ret, &more, err)) {
		if (!more || ret->n == 0)
			return true;
		range.after = ((const struct bus_record *)ret->at[ret->n - 1])->sequence;
	}
	return false;
}

static bool months_read(
	struct bus *b, struct arena *a, const char *filter_list, struct vec *ret, struct err *err)
{
	struct vec filters = { 0 };

	for (char *rest = arena_dup(a, filter_list); rest;)
		vec_add(a, &filters, strsep(&rest, " "));
	if (!migration_check(b, a, err))
		return false;
	/* A lookup in the server's index is much faster than a scan, but has a limit. */
	if (bus_read_last(b, a, BUS_STREAM_BILLS, &filters, ret, err))
		return true;
	if (err->code != ERR_LIMIT)
		return false;
	vec_foreach (const char *, filter, &filters)
		if (!months_scan(b, a, filter, ret, err))
			return false;
	return true;
}

static void totals_read(void *self, struct arena *a, struct txn_totals *wanted)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct totals_reader *x = self;
	struct vec records = { 0 };
	const char *last = NULL;
	struct err err;

	if (!str_starts(wanted->filter, MONTH_PREFIX))
		wanted->failure = arena_dup(a, days_read(x, scratch, wanted, &records));
	else if (!months_read(x->bus, scratch, wanted->filter, &records, &err))
		wanted->failure = failure_of(&err);
	if (wanted->failure || records.n == 0)
		return;
	qsort(records.at, records.n, sizeof(void *), record_compare);
	/* A total that was updated during the read appears twice. Keep only its newest record. */
	vec_foreach (const struct bus_record *, r, &records) {
		if (!str_eq(r->subject, last))
			vec_add(a, &wanted->texts, arena_dup(a, r->text));
		last = r->subject;
	}
}

struct totals_ops totals_ops(struct totals_reader *x)
{
	return (struct totals_ops){ x, totals_read };
}
