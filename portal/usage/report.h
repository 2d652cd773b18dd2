/* Totals added up over days, for people. docs/how-to/portal/see-usage.md describes the result. */
#ifndef PORTAL_USAGE_REPORT_H
#define PORTAL_USAGE_REPORT_H

#include <stdint.h>

struct arena;
struct json;
struct vec;

/* The first second of a period of so many days, of which today is the last. */
int64_t report_since(int64_t now_s, int64_t days);

/* {series, keys, rows}: one row for each pair of API and application. totals: const char *, by
 * subject. The series has hours for up to two days, else days. */
struct json *report_make(struct arena *a, const struct vec *totals, int64_t now_s, int64_t days);

#endif
