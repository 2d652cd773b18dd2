/* A "total" is the stored JSON with one application's calls to one API on one day (total.h). Totals
 * arrive sorted by API, application and day, so one pass builds the rows one after the other. The
 * same pass adds all calls to the time series, by their outcome: "ok", or where they failed. */
#include "portal/usage/report.h"

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "portal/usage/total.h"

enum {
	HOURS = 24,
	MAX_HOURLY_DAYS = 2,
	OUTCOMES = 4,
	MAX_CLIENTS = 500, /* for each operation */
};

static const char *const outcomes[OUTCOMES] = { "ok", "request", "gateway", "backend" };

struct report {
	struct arena *arena;
	int64_t since_s;
	int64_t days;
	int64_t step_s; /* between two points of the series: an hour or a day */
	uint64_t series[TOTAL_DAYS][OUTCOMES]; /* also large enough for the hourly points */
	struct json *keys;		       /* maps a key's id to the time of its last call */
	struct json *rows;
	struct arena *row_arena; /* is reset after each row, because every addition allocates */
	struct json *row;	 /* the current row, or NULL before the first */
};

int64_t report_since(int64_t now_s, int64_t days)
{
	return (now_s / TOTAL_DAY_S - days + 1) * TOTAL_DAY_S;
}

/* Appends the current row to the report, and moves the times at which its keys were last used into
 * r->keys. */
static void row_end(struct report *r)
{
	if (!r->row)
		return;
	json_foreach (key, json_get(r->row, "keys")) {
		int64_t used_s;

		if (json_int(key, &used_s) && used_s > json_get_int(r->keys, json_key(key), 0))
			json_set_int(r->arena, r->keys, json_key(key), used_s);
	}
	json_remove(r->row, "keys");
	json_add(r->rows, json_dup(r->arena, r->row));
	arena_reset(r->row_arena);
}

/* Starts a new row unless the total belongs to the current row's API and application. */
static void row_choose(struct report *r, const struct json *total)
{
	const char *api = json_get_str(total, "api");
	const char *application = json_get_str(total, "application");

	if (r->row && str_eq(api, json_get_str(r->row, "api")) &&
		str_eq(application, json_get_str(r->row, "application")))
		return;
	row_end(r);
	r->row = json_format(r->row_arena,
		"{'api':%s,'title':%s,'version':%s,'application':%s,"
		"'calls':{'ok':0,'request':0,'gateway':0,'backend':0},'operations':{},'yesterday':{},'errors':{}}",
		api, json_get_str(total, "title"), json_get_str(total, "version"), application);
}

/* Adds each of the counters to the counter of the same name in that member of the current row. */
static void row_count(struct report *r, const char *member, const struct json *counts)
{
	struct json *sums = json_sub(r->row_arena, r->row, member);
	int64_t n;

	json_foreach (count, counts)
		if (json_key(count) && json_int(count, &n))
			total_count(r->row_arena, sums, json_key(count), n);
}

/* Adds one member of a total's "clients" to the current row, such as "GET /orders": {"shop": 3}. */
static void row_count_clients(struct report *r, const struct json *clients)
{
	struct arena *a = r->row_arena;
	struct json *sums = json_sub(a, json_sub(a, r->row, "clients"), json_key(clients));
	int64_t n;

	json_foreach (c, clients)
		/* Once the list is full, count only the clients that it already contains. */
		if (json_int(c, &n) &&
			(json_get(sums, json_key(c)) || json_len(sums) < MAX_CLIENTS))
			total_count(a, sums, json_key(c), n);
}

/* Updates the row's latest keys, quotas and errors. Totals arrive in chronological order. */
static void row_keep_latest(struct report *r, const struct json *total)
{
	struct arena *a = r->row_arena;
	const struct json *lowest = json_get(total, "lowest");

	json_foreach (key, json_get(total, "keys"))
		if (json_key(key))
			json_set(a, json_sub(a, r->row, "keys"), json_key(key), json_dup(a, key));
	json_set(a, r->row, "quota", json_dup(a, json_get(total, "quota")));
	if (json_get(total, "recent"))
		json_set(a, r->row, "recent",
			total_recent_join(
				a, json_get(total, "recent"), json_get(r->row, "recent")));
	if (json_get(total, "planQuota"))
		json_set(a, r->row, "planQuota", json_dup(a, json_get(total, "planQuota")));
	if (json_get(total, "costQuota"))
		json_set(a, r->row, "costQuota", json_dup(a, json_get(total, "costQuota")));
	json_foreach (quota, json_get(total, "planQuotas"))
		if (json_key(quota))
			json_set(a, json_sub(a, r->row, "planQuotas"), json_key(quota),
				json_dup(a, quota));
	/* "lowest" is the quota with the fewest remaining calls on any day of the period. */
	if (json_get_int(lowest, "remaining", INT64_MAX) <
		json_get_int(json_get(r->row, "lowest"), "remaining", INT64_MAX))
		json_set(a, r->row, "lowest", json_dup(a, lowest));
}

/* Adds one daily total to the time series and to its row, unless the day is outside the report's
 * period. */
static void add_total(struct report *r, const char *text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err ignored;
	const struct json *total = json_parse(a, text, strlen(text), &ignored);
	int64_t day_s;
	int64_t day; /* 0 for the first day of the period */

	if (!clock_parse(json_get_str(total, "day"), &day_s) || day_s < r->since_s)
		return;
	day = (day_s - r->since_s) / TOTAL_DAY_S;
	if (day >= r->days)
		return;
	row_choose(r, total);
	for (int hour = 0; hour < HOURS; hour++) {
		const struct json *calls =
			json_path(total, "hours", arena_printf(a, "%02d", hour), NULL);
		/* A long report has a point for each day, and a short one for each hour. */
		uint64_t *point = r->series[r->step_s == TOTAL_DAY_S ? day : day * HOURS + hour];

		for (int i = 0; i < OUTCOMES; i++)
			point[i] += (uint64_t)json_get_int(calls, outcomes[i], 0);
		row_count(r, "calls", calls);
	}
	row_count(r, "operations", json_get(total, "operations"));
	if (json_get(total, "tools"))
		row_count(r, "tools", json_get(total, "tools"));
	json_foreach (clients, json_get(total, "clients"))
		row_count_clients(r, clients);
	json_foreach (consumers, json_get(total, "consumers"))
		row_count_clients(r, consumers);
	row_count(r, "errors", json_get(total, "errors"));
	/* The report's last day is today, so the one before it is yesterday. */
	if (day == r->days - 2)
		row_count(r, "yesterday", json_get(total, "operations"));
	row_keep_latest(r, total);
}

static struct json *series_json(const struct report *r)
{
	struct json *list = json_array(r->arena);

	for (int64_t i = 0; i < r->days * TOTAL_DAY_S / r->step_s; i++) {
		struct json *point =
			json_format(r->arena, "{'from':%l}", r->since_s + i * r->step_s);

		for (int k = 0; k < OUTCOMES; k++)
			json_set_int(r->arena, point, outcomes[k], (int64_t)r->series[i][k]);
		json_add(list, point);
	}
	return list;
}

int64_t report_days(int64_t now_s, int64_t days, int64_t first_day_s)
{
	const int64_t stored = now_s / TOTAL_DAY_S - first_day_s / TOTAL_DAY_S + 1;

	if (stored < 1)
		return 1;
	return stored < days ? stored : days;
}

struct json *report_make(
	struct arena *a, const struct vec *totals, int64_t now_s, int64_t days, int64_t first_day_s)
{
	AUTO(arena_auto) struct arena *row_arena = arena_new();
	const int64_t covered = report_days(now_s, days, first_day_s);
	struct report r = { .arena = a,
		.since_s = report_since(now_s, covered),
		.days = covered,
		.step_s = days > MAX_HOURLY_DAYS ? TOTAL_DAY_S : TOTAL_DAY_S / HOURS,
		.keys = json_object(a),
		.rows = json_array(a),
		.row_arena = row_arena };
	struct json *report = json_object(a);

	vec_foreach (const char *, text, totals)
		add_total(&r, text);
	row_end(&r);
	json_set_int(a, report, "days", covered);
	json_set(a, report, "series", series_json(&r));
	json_set(a, report, "keys", r.keys);
	json_set(a, report, "rows", r.rows);
	return report;
}

/* ---- plans that count across APIs ---- */

static int64_t quota_used(const struct json *quota)
{
	return json_get_int(quota, "limit", 0) - json_get_int(quota, "remaining", 0);
}

/* Each API has reported the count at its own last call, so the highest use is the latest. */
static const struct json *quota_later(
	const struct json *kept, const struct json *seen, const char *id, int64_t now_s)
{
	if (!str_eq(json_get_str(seen, "shared"), id) || json_get_int(seen, "resets", 0) <= now_s)
		return kept;
	return !kept || quota_used(seen) > quota_used(kept) ? seen : kept;
}

struct json *report_shared_quotas(
	struct arena *a, const struct json *report, const char *id, int64_t now_s)
{
	const struct json *count = NULL;
	const struct json *cost = NULL;

	json_foreach (row, json_get(report, "rows")) {
		count = quota_later(count, json_path(row, "planQuotas", id, NULL), id, now_s);
		cost = quota_later(cost, json_get(row, "costQuota"), id, now_s);
	}
	return json_prune(json_format(a, "{'count':%j,'cost':%j}", count, cost));
}
