/* One change of a document, and the actions that make it. */
#ifndef COMPILER_LEARN_CORRECTION_H
#define COMPILER_LEARN_CORRECTION_H

#include "compiler/openapi/resource.h"
#include "gateway/schema/value.h"

/* A set of values is a mask of enum value_type and of this. */
enum {
	VALUES_EMPTY_STRING = VALUE_ANY + 1,
};

/* In the order in which they apply to one place. */
enum correction_kind {
	CORRECTION_VALUES,	    /* a schema admits more values */
	CORRECTION_OPTIONAL_MEMBER, /* a name leaves `required` */
	CORRECTION_ANY_OF,	    /* oneOf becomes anyOf */
	CORRECTION_OPTIONAL,	    /* a parameter or body */
	CORRECTION_EMPTY_PARAMETER,
};

struct correction {
	enum correction_kind kind;
	const struct json *at;
	const char *path;
	const char *member; /* "" for other kinds */
	unsigned int values;
	size_t n_calls;
	size_t last_call;
	bool in_request;
	bool in_response;
};

unsigned int values_named(const char *got); /* 0: unknown */

/* Those of the values that the schema refuses. */
unsigned int values_refused(const struct reader *r, const struct json *schema, unsigned int values);

/* The list `actions` of an overlay. Sorts the struct correction *. */
struct json *corrections_write(const struct resources *all, struct vec *corrections);

#endif
