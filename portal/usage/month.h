/* Calls of a calendar month (UTC) by owner, API and plan, for invoices (ADR 41).
 *
 * The subjects below totals.month.<month> have:
 *
 *     <usage id of the API>.<application>   {api, version, gateway, position,
 *                                            calls: {"<owner>\n<plan>": {"<outcome>": calls}}}
 *     <mark>.<day>                          {mark, day}
 *
 * A month is complete if it has the marks MONTH_BEGIN and MONTH_END, and no MONTH_GAP. The stream
 * drops its oldest records first, so a month loses MONTH_BEGIN before any of its totals.
 */
#ifndef PORTAL_USAGE_MONTH_H
#define PORTAL_USAGE_MONTH_H

#include <stdint.h>

#include "lib/base/vec.h"

#define MONTH_PREFIX "totals.month."
#define MONTH_BEGIN "begin"
#define MONTH_END "end"
#define MONTH_GAP "gap"

struct arena;
struct json;

const char *month_of(struct arena *a, int64_t time_s); /* "2026-11" */

/* Appends a copy of each struct usage_line * that has an owner, with the subject of its month. */
void month_lines_add(struct arena *a, struct vec *lines);

/* Adds usage lines to the stored monthly total, as total_add does for a daily total. */
const char *month_add(struct arena *a, const char *stored, const struct vec *lines);

struct month_report {
	const char *month;
	struct vec rows; /* struct json *, with the CSV's columns except month, email and note */
	struct json *missing; /* sentences about missing data; empty if the month is complete */
};

/* Builds the report from the texts of all subjects of the month. */
struct month_report month_report(struct arena *a, const char *month, const struct vec *texts);

/* Formats the report as CSV (RFC 4180). Returns NULL if it is too long. */
const char *month_csv(struct arena *a, const struct month_report *report);

#endif
