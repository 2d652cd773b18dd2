/* The stored calls of a calendar month (UTC), from which bills are made (ADR 163).
 *
 * The subjects below bills.<month> have:
 *
 *     <shard>.<hash of the owner>.<hash of the API's usage id and the application>
 *         {owner, api, version, gateway, position, calls, migrated}
 *     <shard>.<hash of the Security and the consumer>.<hash of the API's usage id>
 *         {consumer, security, api, version, gateway, position, calls}
 *     mark.<mark>.<day>
 *         {mark, day}
 *
 * `calls` and `migrated` are {"<plan>": {"<outcome>": calls}}, and a bill has their sum. `migrated`
 * is a copy of what an earlier release has counted, so a migration can be repeated. All totals of
 * an owner are in one shard, so a bill can be written shard by shard.
 * Beside its outcomes, a plan may have `cost` and `estimatedCost`.
 *
 * A month is complete if it has the marks MONTH_BEGIN and MONTH_END, and no MONTH_GAP. With
 * MONTH_CONSUMERS_GAP, only the totals of consumers are incomplete. MONTH_ORPHANS marks a day with
 * calls of an application that no longer exists, and which therefore have no owner.
 */
#ifndef PORTAL_USAGE_MONTH_H
#define PORTAL_USAGE_MONTH_H

#include <stdint.h>

#include "lib/base/vec.h"

#define MONTH_PREFIX "bills."
/* Releases up to 0.5.0 store months in the stream TOTALS. Below this prefix and the month are
 * <mark>.<day>, and <usage id>.<application> with "<owner>\n<plan>" as the keys of `calls`. */
#define MONTH_LEGACY_PREFIX "totals.month."
#define MONTH_BEGIN "begin"
#define MONTH_END "end"
#define MONTH_GAP "gap"
#define MONTH_CONSUMERS_GAP "consumers"
#define MONTH_ORPHANS "orphans"

enum {
	MONTH_SHARDS = 64,
};

struct arena;
struct json;

const char *month_of(struct arena *a, int64_t time_s); /* "2026-11" */
const char *month_of_subject(struct arena *a, const char *subject);

/* These functions return subject filters for parts of a month. */
const char *month_shard_filter(struct arena *a, const char *month, int shard);
const char *month_owner_filter(struct arena *a, const char *month, const char *owner);
const char *month_marks_filter(struct arena *a, const char *month);

const char *month_mark_subject(struct arena *a, const char *month, const struct json *mark);

/* Appends a copy of each struct usage_line * for its owner, and another for its consumer. A copy
 * has only one of the two, and the subject of that one's month. */
void month_lines_add(struct arena *a, struct vec *lines);

/* Adds usage lines to the stored monthly total, as total_add does for a daily total. */
const char *month_add(struct arena *a, const char *stored, const struct vec *lines);

/* Converts a record below MONTH_LEGACY_PREFIX. Returns an object that maps subjects to records: one
 * for a mark, or one for each owner of a total. */
struct json *month_convert(struct arena *a, const char *subject, const char *text);

/* Merges a converted record into the stored one, which may be NULL. Returns the new record, or NULL
 * if nothing changes. */
const char *month_merge(struct arena *a, const char *stored, const struct json *converted);

#endif
