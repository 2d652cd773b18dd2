/* The different sets of scopes that the users or the consumers of one Security have. */
#ifndef LIB_API_CALLER_SCOPE_SETS_H
#define LIB_API_CALLER_SCOPE_SETS_H

#include "lib/base/map.h"
#include "lib/base/vec.h"

struct json;

struct scope_sets {
	struct vec texts; /* const char *: one set, with a space before and after each scope */
	struct map known; /* the same texts, as keys */
};

/* Adds a user's scopes, which are separated by commas or spaces. NULL stands for none. */
void scope_sets_add_user(struct arena *a, struct scope_sets *sets, const char *scopes);

/* Adds the scopes of each consumer in the list, which may be NULL. */
void scope_sets_add_consumers(struct arena *a, struct scope_sets *sets, const struct json *list);

/* Returns whether some set has one of the n scopes or, with needs_all, all of them. */
bool scope_sets_suffice(
	const struct scope_sets *sets, const char *const *scopes, size_t n, bool needs_all);

#endif
