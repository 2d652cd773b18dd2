/* Counts the daily calls of each consumer of an API, and lists all of the API's callers.
 *
 * An API can have tens of thousands of consumers, so each has only one number for a day, and they
 * share records. A record is JSON on subject totals.<usage id of the API>.consumers.<shard>.<day>:
 *
 *     day, position   as in total.h
 *     counts          {"<Security>": {"<consumer>": calls}}
 *     others          the calls of consumers for which the record had no room
 */
#ifndef PORTAL_USAGE_CALLERS_H
#define PORTAL_USAGE_CALLERS_H

#include <stdint.h>

#include "lib/base/vec.h"

struct arena;

/* Returns a copy of each struct usage_line * that has a consumer, with the subject of its count. */
struct vec callers_count_lines(struct arena *a, const struct vec *lines);

/* Adds such lines to the stored record, as total_add does for a daily total. */
const char *callers_count_add(struct arena *a, const char *stored, const struct vec *lines);

/* Returns the subject filter for all daily totals and counts of an API. */
const char *callers_filter(struct arena *a, const char *api);

struct caller_calls {
	const char *kind;     /* "application", "consumer", "client" or TOTAL_OTHERS */
	const char *name;     /* of an application, this is the id */
	const char *security; /* of a consumer, and otherwise NULL */
	int64_t calls;
};

/* Returns a struct caller_calls * for each caller in those records (const char *), from the day
 * that begins at since_s. */
struct vec callers_sum(struct arena *a, const struct vec *records, int64_t since_s);

#endif
