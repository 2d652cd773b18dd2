#include "lib/bus/fullness.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/bus/link.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"
#include "lib/json/json.h"

enum {
	TIMEOUT_MS = 2000,
};

static double ratio_of(int64_t n, int64_t max)
{
	if (n <= 0 || max <= 0)
		return 0;
	return n < max ? (double)n / (double)max : 1;
}

static bool size_read(struct bus *b, const char *stream, double *ret, struct err *err)
{
	struct bus_stream_state s;

	if (!bus_stream_state(b, stream, &s, err))
		return false;
	*ret = ratio_of(s.bytes, s.max_bytes);
	return true;
}

/* Assumes that the events have the same size, and have arrived at a steady rate. */
static bool backlog_read(struct bus *b, double *ret, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	/* With this form of a direct get, a permission can be limited to one record. */
	const struct bus_message get = {
		.subject = "$JS.API.DIRECT.GET." BUS_STREAM_TOTALS "." BUS_USAGE_CURSOR, .data = ""
	};
	struct bus_stream_state s;
	struct err ignored;
	const char *cursor;
	double by_size;
	double by_age;
	int64_t after;
	size_t n;

	if (!link_ask(b, a, &get, TIMEOUT_MS, &cursor, &n, err) ||
		!bus_stream_state(b, BUS_STREAM_USAGE, &s, err))
		return false;
	after = json_get_int(json_parse(a, cursor, n, &ignored), "after", s.last_sequence);
	by_size = ratio_of(s.bytes, s.max_bytes);
	by_age = ratio_of(s.age_s, s.max_age_s);
	*ret = ratio_of(s.last_sequence - after, s.messages) *
	       (by_size > by_age ? by_size : by_age);
	return true;
}

bool bus_fullness_read(struct bus *b, struct bus_fullness *ret, struct err *err)
{
	return size_read(b, BUS_STREAM_EVENTS, &ret->events, err) &&
	       size_read(b, BUS_STREAM_TOTALS, &ret->statistics, err) &&
	       size_read(b, BUS_STREAM_BILLS, &ret->bills, err) &&
	       backlog_read(b, &ret->usage_events, err);
}
