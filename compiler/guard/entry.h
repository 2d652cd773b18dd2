/* Some guards consist of entries: each claim, each list of address ranges, and each request header
 * that is removed or set from a claim. An author who names one entry has not thought of the others,
 * so each is kept, changed or lifted on its own. A "value" is that of the guard's whole field. */
#ifndef COMPILER_GUARD_ENTRY_H
#define COMPILER_GUARD_ENTRY_H

#include "compiler/openapi/model.h"

enum {
	GUARD_MAX_SHOWN_BYTES = 200, /* of a value that a message repeats */
};

/* One entry, as a source has written it. */
struct guard_entry {
	const struct entry_kind *kind;
	const struct json *value;
	const char *name;
};

struct entry_kind {
	const char *noun; /* for messages */
	const char *part; /* the member that contains the entries, or NULL for claims */
	/* If the part can be lifted beside the rest of the value: the JSON text that does so. */
	const char *lifted_part;
	/* Nobody who adds to the entry means to remove a part of it, so another value does not
	 * replace it. It must be repeated or lifted. */
	bool adds_up;

	/* Returns the names (const char *) of the value's entries. */
	struct vec (*list)(
		struct arena *a, const struct entry_kind *kind, const struct json *value);
	/* Returns whether `other` keeps out at least what the entry does. */
	bool (*is_kept)(struct model *m, const struct guard_entry *entry, const struct json *other);
	/* Returns whether the value has its own entry of that name, even a weaker one. */
	bool (*is_named)(struct arena *a, const struct json *value, const char *name);
	/* Returns whether the value lifts all entries of this kind. */
	bool (*is_lifted)(const struct json *value);
	/* Returns the names (const char *) of the entries that `lax` lacks or has in a weaker form.
	 */
	struct vec (*list_lost)(struct arena *a, const struct entry_kind *kind,
		const struct contract_operation *strict, const struct contract_operation *lax);
};

extern const struct entry_kind entries_of_claims;
extern const struct entry_kind entries_of_allow;
extern const struct entry_kind entries_of_deny;
extern const struct entry_kind entries_of_claim_headers;
extern const struct entry_kind entries_of_removed_headers;

/* Returns whether the value changes or lifts the entry of that name on purpose. */
bool value_decides_entry(
	struct arena *a, const struct entry_kind *kind, const struct json *value, const char *name);

/* Names an entry for a message, such as `the claim "role"`. */
const char *entry_describe(struct arena *a, const struct entry_kind *kind, const char *name);

/* Returns the value with its part lifted, as an author would write it. The kind must have a
 * lifted_part, and the value may be NULL. */
const char *entry_lifting_text(
	struct arena *a, const struct entry_kind *kind, const struct json *value);

/* Returns an element of the list `needed` that the list `present` lacks, or NULL. A single value
 * counts as a list of one. */
const struct json *list_find_lacking(const struct json *needed, const struct json *present);

#endif
