#include "portal/usage/callers.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/usage/total.h"

enum {
	SHARDS = 64,
	MAX_RECORD_BYTES = 56 * 1024, /* leaves room for the headers of a bus message */
};

/* ---- the counts of consumers ---- */

struct vec callers_count_lines(struct arena *a, const struct vec *lines)
{
	struct vec copies = { 0 };

	vec_foreach (const struct usage_line *, l, lines) {
		unsigned char hash[SHA256_BYTES];
		struct usage_line *copy;

		if (!l->consumer)
			continue;
		sha256(l->consumer, strlen(l->consumer), hash);
		copy = arena_alloc(a, sizeof(*copy));
		*copy = *l;
		copy->is_count = true;
		copy->subject = arena_printf(a, "totals.%s.consumers.%d.%s", l->api,
			hash[0] % SHARDS, clock_date(a, l->time_s));
		vec_add(a, &copies, copy);
	}
	return copies;
}

const char *callers_count_add(struct arena *a, const char *stored, const struct vec *lines)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct usage_line *last = lines->at[lines->n - 1];
	struct err ignored;
	struct json *record = stored ? json_parse(scratch, stored, strlen(stored), &ignored) : NULL;
	const int64_t position = json_get_int(record, "position", 0);
	size_t bytes = total_counters_bytes(json_get(record, "counts"));

	if (last->position <= position)
		return NULL;
	if (!json_is_object(record))
		record = json_format(scratch, "{'day':%s}", clock_date(scratch, last->time_s));
	vec_foreach (const struct usage_line *, l, lines) {
		const int64_t n = json_get_int(l->json, "count", 0);
		struct json *counts = json_sub(scratch, record, "counts");
		const struct json *known = json_get(counts, l->security);
		const size_t added =
			(known ? 0 : total_member_bytes(l->security)) +
			(json_get(known, l->consumer) ? 0 : total_member_bytes(l->consumer));

		if (l->position <= position)
			continue;
		if (bytes + added > MAX_RECORD_BYTES) {
			total_count(scratch, record, TOTAL_OTHERS, n);
			continue;
		}
		bytes += added;
		total_count(scratch, json_sub(scratch, counts, l->security), l->consumer, n);
	}
	json_set_int(scratch, record, "position", last->position);
	return json_text(a, record);
}

/* ---- all callers ---- */

const char *callers_filter(struct arena *a, const char *api)
{
	return arena_printf(a, "totals.%s.>", api);
}

struct sums {
	struct arena *arena;
	struct arena *scratch; /* is reset after each record */
	struct map known;      /* struct caller_calls *, by kind, Security and name */
	struct vec list;
};

static void sum_add(struct sums *s, struct caller_calls c)
{
	struct arena *a = s->arena;
	const char *key =
		arena_printf(s->scratch, "%s %s %s", c.kind, span_of(c.security).at, c.name);
	struct caller_calls *sum = map_get(&s->known, span_of(key));

	if (c.calls <= 0)
		return;
	if (!sum) {
		sum = arena_alloc(a, sizeof(*sum));
		*sum = (struct caller_calls){ c.kind, arena_dup(a, c.name),
			arena_dup(a, c.security), 0 };
		map_set(a, &s->known, span_of(key), sum);
		vec_add(a, &s->list, sum);
	}
	sum->calls += c.calls;
}

static int64_t calls_of(const struct json *counter)
{
	int64_t n;

	return json_int(counter, &n) ? n : 0;
}

/* Adds a daily total or a record of counts. Calls that neither names go to the total's application,
 * or else to TOTAL_OTHERS. */
static void record_add(struct sums *s, const struct json *record)
{
	const char *application = json_get_str(record, "application");
	struct caller_calls rest = { TOTAL_OTHERS, TOTAL_OTHERS, NULL,
		json_get_int(record, TOTAL_OTHERS, 0) - json_get_int(record, "consumerCalls", 0) };

	json_foreach (security, json_get(record, "counts"))
		json_foreach (c, security)
			sum_add(s, (struct caller_calls){ "consumer", json_key(c),
					   json_key(security), calls_of(c) });
	json_foreach (operation, json_get(record, "operations"))
		rest.calls += calls_of(operation);
	json_foreach (operation, json_get(record, "clients"))
		json_foreach (c, operation) {
			sum_add(s,
				(struct caller_calls){ "client", json_key(c), NULL, calls_of(c) });
			rest.calls -= calls_of(c);
		}
	if (application && !str_eq(application, TOTAL_OTHERS))
		rest = (struct caller_calls){ "application", application, NULL, rest.calls };
	sum_add(s, rest);
}

struct vec callers_sum(struct arena *a, const struct vec *records, int64_t since_s)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct sums s = { .arena = a, .scratch = scratch };

	vec_foreach (const char *, text, records) {
		struct err ignored;
		const struct json *record = json_parse(scratch, text, strlen(text), &ignored);
		int64_t day_s;

		if (clock_parse(json_get_str(record, "day"), &day_s) && day_s >= since_s)
			record_add(&s, record);
		arena_reset(scratch);
	}
	return s.list;
}
