/* What is wrong with a request or a response, as data. One list collects the violations of all its
 * parts. A text never contains a value that the sender chose.
 */
#ifndef GATEWAY_SCHEMA_VIOLATION_H
#define GATEWAY_SCHEMA_VIOLATION_H

#include <stdbool.h>
#include <stddef.h>

struct arena;

enum {
	VIOLATIONS_MAX = 20,
};

/* What a violation of the document does to a call. */
enum validation_level {
	VALIDATION_COMPATIBLE, /* refuses what a lenient check refuses, and reports the rest */
	VALIDATION_REPORT,     /* logs and counts it, and lets the call pass */
	VALIDATION_ENFORCE,
	VALIDATION_NONE, /* only for the compiler: a contract then has nothing to check */
};

struct violation {
	const char *place; /* a JSON pointer into the body, "" for all of it, or "query seats" */
	const char *rule;  /* the keyword of the schema, such as "minimum" */
	const char *text;  /* continues the place: "must be at least 1" */
};

/* The schema that a violation comes from, for `toolkit learn` (ADR 102). All NULL: no schema. */
struct violation_cause {
	const char *part; /* "query seats", or the media type of a body */
	const char
		*location;  /* the keywords from the part's schema to this one: "/properties/due" */
	const char *member; /* that is missing or not allowed; NULL: the rule is about the value */
	const char *got;    /* the value's type, or "empty" for an empty string */
};

/* Zero-initialised is empty. */
struct violations {
	struct violation *at;
	size_t n;
	struct violation_cause *causes; /* parallel to at */
};

/* Copies the strings. Ignores a violation that the list has, and all after VIOLATIONS_MAX. */
void violations_add(struct arena *a, struct violations *list, struct violation v);
void violations_add_caused(
	struct arena *a, struct violations *list, struct violation v, struct violation_cause cause);
void violations_add_all(struct arena *a, struct violations *list, const struct violations *more);

/* "/seats: must be at least 1, /name: is required". The place "" is written as "body". */
const char *violations_text(struct arena *a, const struct violations *list);

#endif
