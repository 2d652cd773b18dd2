/* The table of guards, which decides whether one operation is less protected than another
 * (ADR 169). A guard is a setting that restricts who may call an operation, or what may be sent. */
#ifndef COMPILER_LINT_GUARD_TABLE_H
#define COMPILER_LINT_GUARD_TABLE_H

#include "compiler/openapi/model.h"

/* Two operations of complete models. The table looks for guards of `strict` that `lax` lacks. */
struct guard_pair {
	struct model *strict_model;
	struct model *lax_model;
	const struct model_operation *strict;
	const struct model_operation *lax;
	const struct toolkit_settings *settings; /* may be NULL */
};

enum guard_flag {
	/* A wildcard without the guard gets a warning instead of a note. A new row for a released
	 * setting must not have this flag, because a warning fails the pipelines that use --strict.
	 */
	GUARD_WARNS = 1 << 0,
	GUARD_IN_SECURITY = 1 << 1, /* OpenAPI's `security` can declare it */
	GUARD_IN_SCHEMA = 1 << 2,   /* it follows from the document's schemas */
	GUARD_IS_SCOPE = 1 << 3,
	GUARD_OF_BODY = 1 << 4, /* a HEAD, which has no bodies, does not need that of its GET */
	/* It decides whether a call may reach the backend at all. A narrower route without it is
	 * refused, and no call falls through to a route that lacks it. access_is_stricter
	 * (gateway/core/contract/stricter.h) compares the same guards. */
	GUARD_OF_ACCESS = 1 << 5,
	GUARD_OF_CREDENTIALS = 1 << 6, /* a policy that closes an open operation may add it */
	GUARD_CLOSES = 1 << 7,	       /* it keeps all calls from the backend */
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
	const char *key;    /* if there is no field: the operation's key in the document */
	/* The field of a rule that makes the guard an error to bypass (lint/bypass.h), or NULL. */
	const char *binding;
	/* NULL if a narrower route may lack the guard without a message. Otherwise that is an
	 * error with GUARD_OF_ACCESS, and a warning without it. */
	const struct guard_advice *advice;
};

/* Returns row i of the table, or NULL after the last. */
const struct guard *guard_at(size_t i);

/* Returns the first guard of `strict` that `lax` lacks or has in a weaker form, or NULL. */
const struct guard *guard_find_weakened(const struct guard_pair *pair);

/* Works like guard_find_weakened, but continues after `previous` unless that is NULL. */
const struct guard *guard_next_weakened(
	const struct guard_pair *pair, const struct guard *previous);

/* Returns the operation's last rule that sets the field, or its member if that is not NULL. Returns
 * NULL if there is no such rule. */
const struct model_rule *guard_find_rule(
	const struct model_operation *op, const char *field, const char *member);

#endif
