#include "portal/usage/bill.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/csv.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"

static const char *const columns[] = { "month", "owner", "email", "api", "version", "gateway",
	"plan", "calls", "succeeded", "clientErrors", "serverErrors", "refused", "sandbox", "note",
	"cost", "estimatedCost", "kind", "security" };
static const char *const outcomes[] = { "succeeded", "clientErrors", "serverErrors", "refused",
	"sandbox" };

/* Returns the members of a row that identify its owner, API and plan. */
static struct json *row_new(struct arena *a, const struct json *total, const char *plan)
{
	const struct json *consumer = json_get(total, "consumer");
	struct json *row = json_format(a,
		"{'owner':%j,'api':%j,'version':%j,'gateway':%j,'plan':%s,'kind':%s}",
		consumer ? consumer : json_get(total, "owner"), json_get(total, "api"),
		json_get(total, "version"), json_get(total, "gateway"), plan,
		consumer ? BILL_CONSUMER : BILL_PORTAL);

	json_set_str(a, row, "security", json_get_str(total, "security"));
	return row;
}

/* Adds the counts of one plan, whose name is their key, to their row. `known` maps the text of an
 * empty row, which identifies owner, API and plan, to the row itself. */
static void row_add(struct arena *a, struct map *known, struct vec *rows, const struct json *total,
	const struct json *counts)
{
	struct json *empty = row_new(a, total, json_key(counts));
	const struct span key = span_of(json_text(a, empty));
	struct json *row = map_get(known, key);
	int64_t calls = 0;

	if (!row) {
		row = empty;
		map_set(a, known, key, row);
		vec_add(a, rows, row);
	}
	for (size_t i = 0; i < ARRAY_LEN(outcomes); i++)
		calls += json_get_int(counts, outcomes[i], 0);
	total_count(a, row, "calls", calls);
	for (size_t i = 0; i < ARRAY_LEN(outcomes); i++)
		total_count(a, row, outcomes[i], json_get_int(counts, outcomes[i], 0));
	total_count(a, row, "cost", json_get_int(counts, "cost", 0));
	total_count(a, row, "estimatedCost", json_get_int(counts, "estimatedCost", 0));
}

struct vec bill_rows(struct arena *a, const struct vec *records)
{
	struct vec rows = { 0 };
	struct map known = { 0 };

	vec_foreach (const char *, text, records) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct err ignored;
		const struct json *total = json_parse(scratch, text, strlen(text), &ignored);

		if (!json_get_str(total, "owner") && !json_get_str(total, "consumer"))
			continue;
		json_foreach (counts, json_get(total, "migrated"))
			row_add(a, &known, &rows, total, counts);
		json_foreach (counts, json_get(total, "calls"))
			row_add(a, &known, &rows, total, counts);
	}
	return rows;
}

struct json *bill_notes(struct arena *a, const struct vec *records, bool has_consumers)
{
	struct json *notes = json_array(a);
	bool has_begin = false;
	bool has_end = false;

	vec_foreach (const char *, text, records) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct err ignored;
		const struct json *record = json_parse(scratch, text, strlen(text), &ignored);
		const char *mark = json_get_str(record, "mark");
		const char *day = json_get_str(record, "day");

		has_begin |= str_eq(mark, MONTH_BEGIN);
		has_end |= str_eq(mark, MONTH_END);
		if (str_eq(mark, MONTH_GAP) && day)
			json_add_str(a, notes,
				arena_printf(a, "Totals may be missing on or before %s.", day));
		if (str_eq(mark, MONTH_ORPHANS) && day)
			json_add_str(a, notes,
				arena_printf(a,
					"The totals lack calls on %s, because their application no longer exists.",
					day));
		if (has_consumers && str_eq(mark, MONTH_CONSUMERS_GAP) && day)
			json_add_str(a, notes,
				arena_printf(a,
					"The totals of consumers are incomplete, because they were not counted until the upgrade on %s.",
					day));
	}
	if (!has_begin)
		json_add_str(a, notes, "The totals do not reach back to the start of the month.");
	if (!has_end)
		json_add_str(a, notes, "The totals do not reach the end of the month.");
	return notes;
}

/* ---- CSV ---- */

void bill_csv_add_row(struct str *s, const char *month, const struct json *row)
{
	/* Rows have no member "month", so the loop adds only the comma after this column. */
	str_add(s, month);
	for (size_t i = 0; i < ARRAY_LEN(columns); i++) {
		const struct json *v = json_get(row, columns[i]);

		if (json_is_str(v))
			csv_add_cell(s, json_str(v));
		else if (json_is_num(v))
			str_add(s, json_id(s->arena, v));
		str_add(s, i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	}
}

void bill_csv_add_head(struct str *s, const char *month, const struct json *notes)
{
	for (size_t i = 0; i < ARRAY_LEN(columns); i++)
		str_addf(s, "%s%s", columns[i], i + 1 < ARRAY_LEN(columns) ? "," : "\r\n");
	json_foreach (note, notes)
		bill_csv_add_row(s, month, json_format(s->arena, "{'note':%j}", note));
}
