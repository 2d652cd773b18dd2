/* Adds up daily totals to a usage report. portal/usage/README.md describes the result. */
#ifndef PORTAL_USAGE_REPORT_H
#define PORTAL_USAGE_REPORT_H

#include <stdint.h>

struct arena;
struct json;
struct vec;

/* Returns the start of a period of that many days that ends with today. */
int64_t report_since(int64_t now_s, int64_t days);

/* Returns how many of those days the totals cover, if they begin at first_day_s. */
int64_t report_days(int64_t now_s, int64_t days, int64_t first_day_s);

/* Returns {days, series, keys, rows}, with one row for each pair of API and application. The totals
 * (const char *) must be sorted by subject. The series is hourly for up to two days, and otherwise
 * daily. The report leaves out the days before first_day_s, but always includes today. */
struct json *report_make(struct arena *a, const struct vec *totals, int64_t now_s, int64_t days,
	int64_t first_day_s);

/* Returns {count, cost}, the present quotas of a plan that counts across APIs, in a report about
 * one application. `id` is the plan's plans_shared_id. Quotas without calls are left out. */
struct json *report_shared_quotas(
	struct arena *a, const struct json *report, const char *id, int64_t now_s);

#endif
