#include "portal/usage/month.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "portal/usage/total.h"

enum {
	/* Limits the plans in one total, so that the total fits into a bus message. */
	MAX_PLANS = 32,
};

static const char *const columns[] = { "month", "owner", "email", "api", "version", "gateway",
	"plan", "calls", "succeeded", "clientErrors", "serverErrors", "refused", "sandbox",
	"note" };

const char *month_of(struct arena *a, int64_t time_s)
{
	return arena_printf(a, "%.7s", clock_date(a, time_s));
}

/* ---- totals ---- */

void month_lines_add(struct arena *a, struct vec *lines)
{
	for (size_t i = 0, n = lines->n; i < n; i++) {
		const struct usage_line *l = lines->at[i];
		struct usage_line *copy;

		if (!l->owner)
			continue;
		/* Append a copy of the line, addressed to the monthly total. */
		copy = arena_alloc(a, sizeof(*copy));
		*copy = *l;
		copy->subject = arena_printf(
			a, MONTH_PREFIX "%s.%s.%s", month_of(a, l->time_s), l->api, l->application);
		vec_add(a, lines, copy);
	}
}

/* Returns the report's column in which a usage line is counted. A 4xx response with a fault code
 * was a refusal by the gateway. */
static const char *outcome_of(const struct json *line)
{
	const int64_t status = json_get_int(line, "status", 0);

	if (str_eq(json_get_str(line, "keyType"), "SANDBOX"))
		return "sandbox";
	if (status < 400)
		return "succeeded";
	if (status >= 500)
		return "serverErrors";
	return json_get(line, "fault") ? "refused" : "clientErrors";
}

static const char *name_of(struct arena *a, const struct json *line, const char *member)
{
	const char *text = json_get_str(line, member);

	return utf8_repair(a, arena_printf(a, "%.200s", text ? text : ""));
}

const char *month_add(struct arena *a, const char *stored, const struct vec *lines)
{
	const struct usage_line *last = lines->at[lines->n - 1];
	struct err ignored;
	const struct json *before = stored ? json_parse(a, stored, strlen(stored), &ignored) : NULL;
	const int64_t position = json_get_int(before, "position", 0);
	struct json *total = json_prune(
		json_format(a, "{'api':%s,'version':%s,'gateway':%s,'position':%l,'calls':%j}",
			name_of(a, last->json, "api"), name_of(a, last->json, "version"),
			last->gateway, last->position, json_get(before, "calls")));
	struct json *calls = json_sub(a, total, "calls");

	vec_foreach (const struct usage_line *, l, lines) {
		const char *key = arena_printf(a, "%s\n%s", l->owner, l->plan);

		if (!json_get(calls, key) && json_len(calls) >= MAX_PLANS)
			key = arena_printf(a, "%s\n" TOTAL_OTHERS, l->owner);
		/* Lines up to the stored position have already been counted. */
		if (l->position > position)
			total_count(a, json_sub(a, calls, key), outcome_of(l->json),
				json_get_int(l->json, "count", 0));
	}
	return last->position > position ? json_text(a, total) : NULL;
}

/* ---- the report ---- */

/* Adds the counts of one owner and plan to their row. The key of `counts` is "<owner>\n<plan>".
 * `known` maps the hash of an empty row, which identifies owner, API and plan, to the row
 * itself. */
static void row_add(struct arena *a, struct map *known, struct vec *rows, const struct json *total,
	const struct json *counts)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	char *plan = arena_dup(scratch, json_key(counts));
	const char *owner = strsep(&plan, "\n");
	const struct json *empty = json_format(scratch,
		"{'owner':%s,'api':%j,'version':%j,'gateway':%j,'plan':%s,'calls':0,'succeeded':0,'clientErrors':0,'serverErrors':0,'refused':0,'sandbox':0}",
		owner, json_get(total, "api"), json_get(total, "version"),
		json_get(total, "gateway"), plan);
	const struct span key = span_of(json_sha256(scratch, empty));
	struct json *row = map_get(known, key);

	if (!row) {
		row = json_dup(a, empty);
		map_set(a, known, key, row);
		vec_add(a, rows, row);
	}
	json_foreach (count, counts) {
		total_count(a, row, json_key(count), json_get_int(counts, json_key(count), 0));
		total_count(a, row, "calls", json_get_int(counts, json_key(count), 0));
	}
}

struct month_report month_report(struct arena *a, const char *month, const struct vec *texts)
{
	struct vec rows = { 0 };
	struct json *missing = json_array(a);
	struct map known = { 0 };
	bool has_begin = false;
	bool has_end = false;

	vec_foreach (const char *, text, texts) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct err ignored;
		const struct json *total = json_parse(scratch, text, strlen(text), &ignored);
		const char *mark = json_get_str(total, "mark");

		has_begin |= str_eq(mark, MONTH_BEGIN);
		has_end |= str_eq(mark, MONTH_END);
		if (str_eq(mark, MONTH_GAP))
			json_add_str(a, missing,
				arena_printf(a, "Totals may be missing on or before %s.",
					name_of(a, total, "day")));
		json_foreach (counts, json_get(total, "calls"))
			row_add(a, &known, &rows, total, counts);
	}
	if (!has_begin)
		json_add_str(a, missing, "The totals do not reach back to the start of the month.");
	if (!has_end)
		json_add_str(a, missing, "The totals do not reach the end of the month.");
	return (struct month_report){ month, rows, missing };
}

/* ---- CSV ---- */

/* Appends a quoted cell and prevents formula injection. Spreadsheets run a cell that begins like a
 * formula, and some begin a cell after a semicolon. */
static void cell_add(struct str *s, const char *text)
{
	bool is_start = true;

	str_addc(s, '"');
	for (const char *c = text; *c; c++) {
		if (is_start && strchr("=+-@", *c))
			str_addc(s, '\'');
		if (*c == '"')
			str_addc(s, '"');
		str_addc(s, *c);
		/* A cell may start after a separator. Leading spaces and quotes are skipped. */
		if (strchr(";\t\r\n", *c))
			is_start = true;
		else if (*c != ' ' && *c != '"')
			is_start = false;
	}
	str_addc(s, '"');
}

static void line_add(struct str *s, const char *month, const struct json *row)
{
	/* Rows have no member "month", so the loop adds only the comma after this column. */
	str_add(s, month);
	for (size_t i = 0; i < ARRAY_LEN(columns); i++) {
		const struct json *v = json_get(row, columns[i]);

		if (json_is_str(v))
			cell_add(s, json_str(v));
		else if (json_is_num(v))
			str_add(s, json_id(s->arena, v));
		str_add(s, i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	}
}

const char *month_csv(struct arena *a, const struct month_report *report)
{
	struct str s;

	str_init(&s, a, JSON_MAX_TEXT);
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		str_addf(&s, "%s%s", columns[i], i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	json_foreach (note, report->missing)
		line_add(&s, report->month, json_format(a, "{'note':%j}", note));
	vec_foreach (const struct json *, row, &report->rows)
		line_add(&s, report->month, row);
	return s.overflow ? NULL : s.ptr;
}
