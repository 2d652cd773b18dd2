/* The table of guards (ADR 169). A guard is a setting that restricts who may call an operation, or
 * what may be sent. The table says which values are guards, and whether one operation is less
 * protected than another. */
#ifndef COMPILER_GUARD_TABLE_H
#define COMPILER_GUARD_TABLE_H

#include "compiler/guard/entry.h"
#include "compiler/setting/row.h"

/* Two operations of complete models. The table looks for guards of `strict` that `lax` lacks. */
struct guard_pair {
	struct model *strict_model;
	struct model *lax_model;
	const struct model_operation *strict;
	const struct model_operation *lax;
	const struct toolkit_settings *settings; /* may be NULL */
};

enum guard_flag {
	GUARD_IN_SECURITY = 1 << 0, /* OpenAPI's `security` can declare it */
	GUARD_IN_SCHEMA = 1 << 1,   /* it follows from the document's schemas */
	GUARD_IS_SCOPE = 1 << 2,
	GUARD_OF_BODY = 1 << 3, /* a HEAD, which has no bodies, does not need that of its GET */
	/* It decides whether a call may reach the backend at all. A narrower route without it is
	 * refused, and no call falls through to a route that lacks it. access_is_stricter
	 * (gateway/core/contract/stricter.h) compares the same guards. */
	GUARD_OF_ACCESS = 1 << 4,
	GUARD_OF_CREDENTIALS = 1 << 5, /* a policy that closes an open operation may add it */
	GUARD_CLOSES = 1 << 6,	       /* it keeps all calls from the backend */
	/* guard/pair.c judges the loss of a guard by GUARD_OF_ACCESS and the flags below. */
	GUARD_OF_CLAIM_HEADER = 1 << 7,
	GUARD_OF_REMOVED_HEADER = 1 << 8,
	GUARD_OF_HEADER = 1 << 9, /* any other rule for a request header */
	GUARD_OF_RATE = 1 << 10,
	GUARD_OF_INPUT = 1 << 11, /* it limits the request's body */
	GUARD_IS_CLAIM = 1 << 12,
};

/* How a route keeps a guard, or drops it on purpose. */
struct guard_advice {
	const char *field;
	const char *example;   /* of a value that keeps the guard, if no rule has one to copy */
	const char *exception; /* the value that drops it */
};

struct guard {
	/* Names what `lax` lacks, such as `the scope "admin"`, or returns NULL. */
	const char *(*find_lacking)(const struct guard_pair *pair);
	const char *effect; /* continues "the operation would …" */
	unsigned int flags;
	const char *field;  /* the field of a rule that sets the guard, or NULL */
	const char *member; /* of that field, or NULL if the field applies as a whole */
	const char *key;    /* the key in a document, if it is not the extension of that field */
	/* Returns whether a value of the field or key keeps callers or their headers from the
	 * backend. It is an error if such a value is misspelt, is misplaced, or misses some of the
	 * calls of its rule. May be NULL. */
	bool (*restricts)(const struct json *value);
	const struct entry_kind *entries; /* NULL if the guard is kept or lifted as a whole */
	/* The field of a rule that makes the guard hold even where the path is the author's choice,
	 * as with a documented operation's backendPath or a rollback. May be NULL. */
	const char *binding;
	/* NULL if the loss of the guard gets no more than a note within one revision. */
	const struct guard_advice *advice;
};

/* Returns row i of the table, or NULL after the last. */
const struct guard *guard_at(size_t i);

/* Returns whether this value of the setting is a guard. See guard.restricts. */
bool setting_is_guard(const struct setting_row *row, const struct json *value);

/* Returns whether a value of the setting can hold several guards, such as scopes or claims. */
bool setting_lists_guards(const struct setting_row *row);

/* Returns whether the value lifts entries of the setting on purpose, as `claims: {}` does. */
bool setting_lifts_entries(const struct setting_row *row, const struct json *value);

/* Returns the field with the value that lifts its guard, such as "scopes: []". */
const char *guard_lifting_line(struct arena *a, const char *field);

/* Returns the first guard of `strict` that `lax` lacks or has in a weaker form, or NULL. */
const struct guard *guard_find_weakened(const struct guard_pair *pair);

/* Works like guard_find_weakened, but continues after `previous` unless that is NULL. */
const struct guard *guard_next_weakened(
	const struct guard_pair *pair, const struct guard *previous);

#endif
