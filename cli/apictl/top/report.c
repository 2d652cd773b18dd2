#include "cli/apictl/top/report.h"

#include <string.h>

#include "cli/apictl/cli/table.h"
#include "cli/apictl/cli/terminal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_COLUMNS = 10,
	MAX_CELL = 100,
	HEAD_LINES = 2,
};

struct column {
	const char *title;
	const char *key;
	enum {
		SHOW_ALWAYS,
		SHOW_IF_ANY,
		SHOW_IF_SEVERAL, /* only if the rows have different values */
	} show;
};

#define ALWAYS(title, key)                                                                         \
	{                                                                                          \
		title, key, SHOW_ALWAYS                                                            \
	}
#define COUNTS ALWAYS("CALLS", "calls"), ALWAYS("4XX", "status4xx"), ALWAYS("5XX", "status5xx")
#define LATENCY                                                                                    \
	ALWAYS("P50", "p50Ms"), ALWAYS("P95", "p95Ms"), ALWAYS("P99", "p99Ms"),                    \
		ALWAYS("MAX", "maxMs")

static const struct section {
	const char *list;
	struct column columns[MAX_COLUMNS];
} sections[] = {
	{ "apis", { { "NAMESPACE", "namespace", SHOW_IF_SEVERAL }, ALWAYS("API", "name"), COUNTS,
			  ALWAYS("REFUSED", "refused"), LATENCY } },
	{ "operations", { ALWAYS("OPERATION", "operation"), { "API", "api", SHOW_IF_SEVERAL },
				COUNTS, LATENCY } },
	{ "backends", { ALWAYS("BACKEND", "backend"), COUNTS, LATENCY } },
	{ "ejections", { ALWAYS("EJECTED", "backend"), ALWAYS("TIMES", "calls"),
			       ALWAYS("LAST", "last") } },
	{ "callers", { ALWAYS("CALLER", "caller"), { "APPLICATION", "application", SHOW_IF_ANY },
			     COUNTS, LATENCY } },
	{ "refusals", { ALWAYS("REASON", "reason"), { "LIMIT", "limit", SHOW_IF_ANY },
			      ALWAYS("STATUS", "status"), ALWAYS("CALLS", "calls"),
			      ALWAYS("MOST REFUSED", "mostRefused"),
			      { "LAST DETAIL", "lastDetail", SHOW_IF_ANY } } },
};

static const char *text_for_cell(struct arena *a, const char *text)
{
	const char *cell = terminal_text(a, arena_printf(a, "%.*s", MAX_CELL, text));

	return strlen(text) > MAX_CELL ? arena_printf(a, "%s...", cell) : cell;
}

static const char *cell_text(struct arena *a, const struct json *row, const char *key)
{
	const char *text = json_get_str(row, key);
	const int64_t number = json_get_int(row, key, -1);

	if (text &&
		(str_eq(key, "caller") || str_eq(key, "application") || str_eq(key, "mostRefused")))
		text = caller_name(a, text);
	if (text && str_eq(key, "mostRefused"))
		return arena_printf(a, "%s (%s)", text_for_cell(a, text),
			json_id(a, json_get(row, "mostRefusedCalls")));
	if (text)
		return text_for_cell(a, text);
	if (number < 0)
		return "-";
	return arena_printf(a, "%lld%s", (long long)number, str_ends(key, "Ms") ? "ms" : "");
}

static bool column_is_shown(const struct column *c, const struct json *rows)
{
	const char *seen = NULL;

	/* A column without a title is an unused slot of the array. */
	if (!c->title)
		return false;
	if (c->show == SHOW_ALWAYS)
		return true;
	json_foreach (row, rows) {
		const char *value = json_get_str(row, c->key);

		/* SHOW_IF_ANY needs one value, and SHOW_IF_SEVERAL two different values. */
		if (value && (c->show == SHOW_IF_ANY || (seen && !str_eq(seen, value))))
			return true;
		if (value)
			seen = value;
	}
	return false;
}

static void section_print(struct arena *a, const struct section *s, const struct json *rows,
	size_t max_rows, FILE *out)
{
	const char *keys[MAX_COLUMNS];
	struct table t = { 0 };
	size_t n = 0;

	for (const struct column *c = s->columns; c < s->columns + MAX_COLUMNS; c++)
		if (column_is_shown(c, rows)) {
			keys[t.columns++] = c->key;
			table_add(a, &t, c->title);
		}
	for (const struct json *row = json_first(rows); row && n < max_rows;
		row = json_next(row), n++)
		for (size_t i = 0; i < t.columns; i++)
			table_add(a, &t, cell_text(a, row, keys[i]));
	(void)fputc('\n', out);
	table_print(&t, out);
	if (n < json_len(rows))
		(void)fprintf(out, "... and %zu more\n", json_len(rows) - n);
}

static void head_print(struct arena *a, const struct json *summary, FILE *out)
{
	const struct json *total = json_get(summary, "total");
	const int64_t pods = json_get_int(summary, "pods", 0);

	(void)fprintf(out, "%s since %s, %lld %s", json_get_str(summary, "name"),
		json_get_str(summary, "since"), (long long)pods, pods == 1 ? "pod" : "pods");
	if (!json_get(total, "first")) {
		const char *logs_begin = json_get_str(summary, "logsBegin");

		if (logs_begin)
			(void)fprintf(out, ": no calls in the logs, which reach back only to %s\n",
				logs_begin);
		else
			(void)fprintf(out, ": no calls\n");
		return;
	}
	(void)fprintf(out, ", first call at %s\n", json_get_str(total, "first"));
	(void)fprintf(out, "calls: %s   4xx: %s   5xx: %s   p50: %s   p95: %s   p99: %s\n",
		cell_text(a, total, "calls"), cell_text(a, total, "status4xx"),
		cell_text(a, total, "status5xx"), cell_text(a, total, "p50Ms"),
		cell_text(a, total, "p95Ms"), cell_text(a, total, "p99Ms"));
}

void top_report_print(struct arena *a, const struct json *summary, size_t max_rows, FILE *out)
{
	head_print(a, summary, out);
	for (const struct section *s = sections; s < sections + ARRAY_LEN(sections); s++)
		if (json_first(json_get(summary, s->list)))
			section_print(a, s, json_get(summary, s->list), max_rows, out);
}

/* Counts the report's lines. Each table adds a blank line, its titles, and possibly "... and N
 * more". */
static size_t report_lines(const struct json *summary, size_t max_rows)
{
	size_t lines = HEAD_LINES;

	for (size_t i = 0; i < ARRAY_LEN(sections); i++) {
		const size_t n = json_len(json_get(summary, sections[i].list));

		if (n > 0)
			lines += 2 + (n > max_rows ? max_rows + 1 : n);
	}
	return lines;
}

size_t report_rows_for(const struct json *summary, size_t lines)
{
	size_t rows = 1;

	while (rows < lines && report_lines(summary, rows + 1) <= lines)
		rows++;
	return rows;
}
