/* The table of guards, which decides whether one operation is less protected than another
 * (ADR 169). A guard is a setting that restricts who may call an operation, or what may be sent. */
#ifndef COMPILER_GUARD_TABLE_H
#define COMPILER_GUARD_TABLE_H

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
	const char *part;   /* a value with entries lifts the guard only if it has this one; may be
			       NULL */
	const char *key;    /* if there is no field: the operation's key in the document */
	/* The field of a rule that makes the guard hold even where the path is the author's choice,
	 * as with a documented operation's backendPath or a rollback. May be NULL. */
	const char *binding;
	/* NULL if the loss of the guard gets no more than a note within one revision. */
	const struct guard_advice *advice;
};

/* Returns row i of the table, or NULL after the last. */
const struct guard *guard_at(size_t i);

/* Returns the field with the value that lifts its guard, such as "scopes: []". */
const char *guard_lifting_line(struct arena *a, const char *field);

/* Returns the first guard of `strict` that `lax` lacks or has in a weaker form, or NULL. */
const struct guard *guard_find_weakened(const struct guard_pair *pair);

/* Works like guard_find_weakened, but continues after `previous` unless that is NULL. */
const struct guard *guard_next_weakened(
	const struct guard_pair *pair, const struct guard *previous);

/* Returns the operation's last rule that sets the field, or its member if that is not NULL. Returns
 * NULL if there is no such rule. */
const struct model_rule *guard_find_rule(
	const struct model_operation *op, const char *field, const char *member);

/* Returns whether a rule for this operation alone decides the field, which may be NULL. For
 * `security`, a rule that opens the operation or requires a sign-in counts, too. */
bool guard_is_set_alone(const struct model_operation *op, const char *field, const char *member);

#endif
