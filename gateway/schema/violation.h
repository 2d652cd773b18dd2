/* The validation errors of a request or a response. One list collects the violations of all its
 * parts. A violation's text never contains a value that the sender chose. */
#ifndef GATEWAY_SCHEMA_VIOLATION_H
#define GATEWAY_SCHEMA_VIOLATION_H

#include <stddef.h>

struct arena;

enum {
	VIOLATIONS_MAX = 20,
};

/* How a violation of the OpenAPI document affects a call. */
enum validation_level {
	VALIDATION_COMPATIBLE, /* refuses what a lenient check refuses, and reports the rest */
	VALIDATION_REPORT,     /* logs and counts it, and lets the call pass */
	VALIDATION_ENFORCE,
	VALIDATION_NONE, /* only for the compiler: a contract then has nothing to check */
};

struct violation {
	const char *place; /* a JSON pointer into the body, "" for all of it, or "query seats" */
	const char *rule;  /* the keyword of the schema, such as "minimum" */
	const char *text;  /* follows the place in a message: "must be at least 1" */
};

/* The schema that a violation comes from, for `toolkit learn` (ADR 102). All fields are NULL if no
 * schema is involved. */
struct violation_cause {
	const char *part; /* "query seats", or the media type of a body */
	/* The keywords that lead from the part's schema to this one, as in "/properties/due". */
	const char *location;
	/* The member that is missing or not allowed, or NULL if the rule is about the value. */
	const char *member;
	const char *got; /* the value's type, or "empty" for an empty string */
};

/* A list of violations. A zeroed struct is an empty list. */
struct violations {
	struct violation *at;
	size_t n;
	struct violation_cause *causes; /* parallel to at */
};

/* Adds a violation, copying its strings. Does nothing if the list already contains it or has
 * VIOLATIONS_MAX entries. */
void violations_add(struct arena *a, struct violations *list, struct violation v);
void violations_add_caused(
	struct arena *a, struct violations *list, struct violation v, struct violation_cause cause);
void violations_add_all(struct arena *a, struct violations *list, const struct violations *more);

/* Formats the list as "/seats: must be at least 1, /name: is required". The place "" is written as
 * "body". */
const char *violations_text(struct arena *a, const struct violations *list);

#endif
