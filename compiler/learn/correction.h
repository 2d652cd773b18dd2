/* A correction relaxes an OpenAPI document so that logged traffic passes validation, for example by
 * making a property optional. This file turns corrections into overlay actions. */
#ifndef COMPILER_LEARN_CORRECTION_H
#define COMPILER_LEARN_CORRECTION_H

#include "compiler/openapi/resource.h"
#include "gateway/schema/value.h"

/* A set of values is a bit mask of enum value_type, extended by this bit. */
enum {
	VALUES_EMPTY_STRING = VALUE_ANY + 1,
};

/* Several corrections of one place are applied in this order. */
enum correction_kind {
	CORRECTION_VALUES,	    /* a schema admits more values */
	CORRECTION_OPTIONAL_MEMBER, /* a name is removed from `required` */
	CORRECTION_ANY_OF,	    /* oneOf becomes anyOf */
	CORRECTION_OPTIONAL,	    /* a parameter or body becomes optional */
	CORRECTION_EMPTY_PARAMETER,
	CORRECTION_COMMAS, /* a parameter's items are separated by commas */
};

struct correction {
	enum correction_kind kind;
	const struct json *at; /* the schema, parameter or body to correct */
	const char *path;      /* its JSONPath */
	const char *member;    /* the name for CORRECTION_OPTIONAL_MEMBER, and otherwise "" */
	unsigned int values;   /* the set of values to admit */
	size_t n_calls;	       /* the logged calls that need this correction */
	size_t last_call;   /* the log line of the last one, so that a call is counted only once */
	size_t n_repeating; /* the calls that repeated the parameter of CORRECTION_COMMAS */
	bool in_request;
	bool in_response;
};

/* Returns the bit for a name in the log, such as "null", or 0 if it is unknown. */
unsigned int values_named(const char *got);

/* Returns the subset of the values that the schema refuses. */
unsigned int values_refused(const struct reader *r, const struct json *schema, unsigned int values);

/* Sorts the corrections (struct correction *) and returns them as the `actions` of an overlay. */
struct json *corrections_write(const struct resources *all, struct vec *corrections);

#endif
