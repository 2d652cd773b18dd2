/* Changes the settings that publishers override in a record (CATALOG_SETTINGS). */
#ifndef PORTAL_REST_OVERRIDES_H
#define PORTAL_REST_OVERRIDES_H

struct arena;
struct entry;
struct json;
struct record;

/* Puts settings in force for an entry, and leaves its other settings alone. `settings` has some of
 * the members of entry_settings. */
void overrides_set(
	struct arena *a, struct record *r, const struct entry *e, const struct json *settings);

/* Restricts an entry to those who are also in the audience of `settings`, and requires approval if
 * either does. */
void overrides_restrict(
	struct arena *a, struct record *r, const struct entry *e, const struct json *settings);

/* Gives the result of record_as_entry the audience that applies once the record is written. */
void overrides_preview_audience(struct arena *a, const struct record *r, struct entry *e);

#endif
