#include "cli/apictl/top/summary.h"

#include <stdlib.h>
#include <string.h>

#include "cli/apictl/top/calls.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* A call, with the key and the latency that it has in one table, such as the table of backends. */
struct entry {
	struct call_key key;
	int status; /* 0, unless each status has its own row */
	int64_t ms;
	const struct logged_call *call;
};

struct row {
	struct entry *entries; /* sorted by ms */
	size_t n;
	int64_t client_errors;
	int64_t server_errors;
	int64_t total_ms;
};

static int texts_compare(const char *x, const char *y)
{
	return strcmp(x ? x : "", y ? y : "");
}

static int numbers_compare(int64_t x, int64_t y)
{
	return (x > y) - (x < y);
}

static int keys_compare(const struct entry *x, const struct entry *y)
{
	int order = texts_compare(x->key.name, y->key.name);

	order = order ? order : texts_compare(x->key.qualifier, y->key.qualifier);
	return order ? order : numbers_compare(x->status, y->status);
}

static int entries_compare(const void *first, const void *second)
{
	const struct entry *x = first, *y = second;
	const int order = keys_compare(x, y);

	return order ? order : numbers_compare(x->ms, y->ms);
}

/* Orders entries by the name of the caller who was refused. */
static int refused_compare(const void *first, const void *second)
{
	const struct entry *x = first, *y = second;

	return texts_compare(x->call->refused, y->call->refused);
}

/* Orders rows by total latency and then by number of calls, both descending, and finally by key.
 * Here and below, passing y before x gives the descending order. */
static int slowest_first(const struct row *x, const struct row *y)
{
	int order = numbers_compare(y->total_ms, x->total_ms);

	order = order ? order : numbers_compare((int64_t)y->n, (int64_t)x->n);
	return order ? order : keys_compare(x->entries, y->entries);
}

static int by_errors(const void *first, const void *second)
{
	const struct row *x = first, *y = second;
	const int order = numbers_compare(
		y->client_errors + y->server_errors, x->client_errors + x->server_errors);

	return order ? order : slowest_first(x, y);
}

/* Sorts by the number of 5xx responses, and then by total latency. 4xx responses are ignored:
 * nearly every operation has some, so the latency would rarely decide. */
static int by_server_errors(const void *first, const void *second)
{
	const struct row *x = first, *y = second;
	const int order = numbers_compare(y->server_errors, x->server_errors);

	return order ? order : slowest_first(x, y);
}

/* Builds a row from the leading entries that share a key. The entries must be sorted. */
static struct row row_take(struct entry *entries, size_t n)
{
	struct row r = { .entries = entries };

	for (; r.n < n && keys_compare(entries, &entries[r.n]) == 0; r.n++) {
		const struct entry *e = &entries[r.n];

		/* Count the 4xx and the 5xx responses. */
		r.client_errors += e->call->status / 100 == 4;
		r.server_errors += e->call->status / 100 == 5;
		r.total_ms += e->ms > 0 ? e->ms : 0;
	}
	return r;
}

/* Adds the error counts, and latency percentiles by the nearest-rank method. */
static void row_add_numbers(struct arena *a, const struct row *r, struct json *to)
{
	static const struct {
		const char *key;
		size_t percent;
	} percentiles[] = { { "p50Ms", 50 }, { "p95Ms", 95 }, { "p99Ms", 99 }, { "maxMs", 100 } };
	size_t first = 0;

	json_set_int(a, to, "status4xx", r->client_errors);
	json_set_int(a, to, "status5xx", r->server_errors);
	/* Skip the calls without a latency, which have a negative value and sort first. */
	while (first < r->n && r->entries[first].ms < 0)
		first++;
	for (size_t i = 0; first < r->n && i < ARRAY_LEN(percentiles); i++) {
		/* Adding 99 rounds the division up. */
		const size_t rank = ((r->n - first) * percentiles[i].percent + 99) / 100;

		json_set_int(a, to, percentiles[i].key, r->entries[first + rank - 1].ms);
	}
}

static void row_add_numbers_and_refusals(struct arena *a, const struct row *r, struct json *to)
{
	int64_t refused = 0;

	for (size_t i = 0; i < r->n; i++)
		refused += r->entries[i].ms < 0;
	json_set_int(a, to, "refused", refused);
	row_add_numbers(a, r, to);
}

static const struct logged_call *row_last_call(const struct row *r)
{
	const struct logged_call *last = r->entries[0].call;

	for (size_t i = 1; i < r->n; i++)
		if (r->entries[i].call->time_s > last->time_s)
			last = r->entries[i].call;
	return last;
}

/* Adds the status, and the caller who was refused most often. */
static void row_add_refusal(struct arena *a, const struct row *r, struct json *to)
{
	const char *refused = NULL;
	int64_t longest_run = 0, run = 0;

	/* After sorting by caller, the longest run belongs to the most refused caller. */
	qsort(r->entries, r->n, sizeof(*r->entries), refused_compare);
	for (size_t i = 0; i < r->n; i++) {
		const bool is_same =
			i > 0 && refused_compare(&r->entries[i - 1], &r->entries[i]) == 0;

		run = is_same ? run + 1 : 1;
		if (run > longest_run) {
			longest_run = run;
			refused = r->entries[i].call->refused;
		}
	}
	json_set_int(a, to, "status", r->entries[0].status);
	json_set_str(a, to, "mostRefused", refused);
	json_set_int(a, to, "mostRefusedCalls", longest_run);
	json_set_str(a, to, "lastDetail", row_last_call(r)->detail);
}

static void row_add_last_time(struct arena *a, const struct row *r, struct json *to)
{
	json_set_str(a, to, "last", clock_rfc3339(a, row_last_call(r)->time_s * 1000));
}

/* The tables of the summary. `list` is a table's key in the JSON, and `name` and `qualifier` are
 * the keys that identify a row. `add` writes a row's other columns, and `compare` sorts the
 * rows. */
static const struct group {
	const char *list;
	const char *name;
	const char *qualifier;
	void (*add)(struct arena *a, const struct row *r, struct json *to);
	int (*compare)(const void *first, const void *second);
} groups[CALL_GROUPS] = {
	[BY_API] = { "apis", "name", "namespace", row_add_numbers_and_refusals, by_server_errors },
	[BY_OPERATION] = { "operations", "operation", "api", row_add_numbers, by_server_errors },
	[BY_BACKEND] = { "backends", "backend", NULL, row_add_numbers, by_server_errors },
	[BY_CALLER] = { "callers", "caller", "application", row_add_numbers, by_errors },
	[BY_REFUSAL] = { "refusals", "reason", "limit", row_add_refusal, by_errors },
	[BY_EJECTION] = { "ejections", "backend", NULL, row_add_last_time, by_errors },
};

static struct json *row_json(struct arena *a, const struct group *g, const struct row *r)
{
	struct json *to = json_object(a);

	json_set_str(a, to, g->name, r->entries[0].key.name);
	if (g->qualifier)
		json_set_str(a, to, g->qualifier, r->entries[0].key.qualifier);
	json_set_int(a, to, "calls", (int64_t)r->n);
	g->add(a, r, to);
	return to;
}

static struct json *group_json(struct arena *a, const struct vec *calls, enum call_group by)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct entry *entries = arena_alloc(scratch, (calls->n + 1) * sizeof(*entries));
	struct row *rows = arena_alloc(scratch, (calls->n + 1) * sizeof(*rows));
	struct json *list = json_array(a);
	size_t n = 0, n_rows = 0;

	vec_foreach (const struct logged_call *, c, calls)
		if (c->keys[by].name)
			entries[n++] = (struct entry){ .key = c->keys[by],
				.status = by == BY_REFUSAL ? c->status : 0,
				.ms = by == BY_BACKEND ? c->upstream_ms : c->ms,
				.call = c };
	qsort(entries, n, sizeof(*entries), entries_compare);
	/* Turn each run of entries with the same key into one row. */
	for (size_t i = 0; i < n; n_rows++) {
		rows[n_rows] = row_take(entries + i, n - i);
		i += rows[n_rows].n;
	}
	qsort(rows, n_rows, sizeof(*rows), groups[by].compare);
	for (size_t i = 0; i < n_rows; i++)
		json_add(list, row_json(a, &groups[by], &rows[i]));
	return list;
}

static struct json *total_json(struct arena *a, const struct vec *calls)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct entry *entries = arena_alloc(scratch, (calls->n + 1) * sizeof(*entries));
	struct json *to = json_format(a, "{'calls':%l}", (int64_t)calls->n);
	int64_t first_s = INT64_MAX;
	struct row all;
	size_t n = 0;

	vec_foreach (const struct logged_call *, c, calls) {
		entries[n++] = (struct entry){ .ms = c->ms, .call = c };
		first_s = c->time_s < first_s ? c->time_s : first_s;
	}
	qsort(entries, n, sizeof(*entries), entries_compare);
	/* These entries have no key, so they all form one row. */
	all = row_take(entries, n);
	row_add_numbers(a, &all, to);
	if (n > 0) {
		json_set_str(a, to, "first", clock_rfc3339(a, first_s * 1000));
		row_add_last_time(a, &all, to);
	}
	return to;
}

struct json *summary_of(struct arena *a, const struct vec *calls)
{
	struct json *summary = json_object(a);

	json_set(a, summary, "total", total_json(a, calls));
	for (enum call_group by = BY_OPERATION; by < CALL_GROUPS; by++)
		json_set(a, summary, groups[by].list, group_json(a, calls, by));
	return summary;
}

struct json *summary_of_apis(struct arena *a, const struct vec *calls, const struct vec *apis)
{
	struct json *summary = json_object(a);
	struct json *rows = group_json(a, calls, BY_API);
	struct map called = { 0 };

	json_foreach (row, rows)
		map_set(a, &called,
			span_of(arena_printf(a, "%s/%s", json_get_str(row, "namespace"),
				json_get_str(row, "name"))),
			rows);
	vec_foreach (const struct object *, api, apis)
		if (!map_get(
			    &called, span_of(arena_printf(a, "%s/%s", api->ref.ns, api->ref.name))))
			json_add(rows,
				json_format(a,
					"{'name':%s,'namespace':%s,'calls':0,'refused':0,'status4xx':0,'status5xx':0}",
					api->ref.name, api->ref.ns));
	json_set(a, summary, "total", total_json(a, calls));
	json_set(a, summary, groups[BY_API].list, rows);
	return summary;
}
