/* A publisher's overrides of the settings that a manifest or an import declares (ADR 166).
 *
 * The settings are state, audience, approval, sunset and successor. The annotation
 * CATALOG_OVERRIDES has an object for each overridden one, such as
 *
 *   "state": {"value": "BLOCKED", "over": "PUBLISHED", "edited": 0,
 *             "restriction": "BLOCKED", "user": "pat"}
 *
 * "value" replaces the declared value until that is edited, which "over" and "edited" detect. From
 * then on, the declared value and "restriction" both apply. Only an override that took something
 * away has a restriction. "user" made the last change, and is missing if that is not known.
 */
#ifndef PORTAL_CORE_OVERRIDE_H
#define PORTAL_CORE_OVERRIDE_H

struct arena;
struct entry;
struct json;

/* Gives an entry the settings that result from e->declared and e->overrides. */
void overrides_apply(struct arena *a, struct entry *e);

/* Returns e->overrides without the values that an edit has ended. They must be removed, or they
 * could apply again when the API is recreated with its former value. */
struct json *overrides_remaining(struct arena *a, const struct entry *e);

/* Returns the value of a setting that results from e->declared and `overrides`. */
const struct json *override_result(
	struct arena *a, const struct entry *e, const struct json *overrides, const char *name);

/* Returns whether `value` takes away something that `other` allows. */
bool setting_restricts(
	struct arena *a, const char *name, const struct json *value, const struct json *other);

/* A publisher's request to change one setting of an entry. */
struct override_change {
	const struct entry *entry;
	const char *name;
	const struct json *value;
	const char *user;
};

/* Puts the value in force, which lifts an earlier restriction. Repeating the present value changes
 * nothing, because a form sends all of its fields. */
void override_set(struct arena *a, struct json *overrides, struct override_change c);

/* Adds the value as a restriction, and lifts none. Imports change their API in this way. */
void override_restrict(struct arena *a, struct json *overrides, struct override_change c);

#endif
