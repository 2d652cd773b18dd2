/* The parameters that a document declares for an operation, and their validation.
 *
 * The request is only read: the backend gets it as it was sent. Undeclared parameters pass.
 */
#ifndef GATEWAY_CORE_VALIDATE_PARAMETER_H
#define GATEWAY_CORE_VALIDATE_PARAMETER_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/validate/style.h"

struct decision;
struct loader;

enum {
	PARAMETERS_MAX = 250000,     /* per document; a path item counts for each reference to it */
	PARAMETERS_MAX_ADJACENT = 8, /* path parameters in a row, as in "{a}{b}" */
};

enum parameter_in {
	PARAMETER_UNKNOWN, /* no name, no valid `in`, or a `$ref` without a target */
	PARAMETER_IN_PATH,
	PARAMETER_IN_QUERY,
	PARAMETER_IN_QUERYSTRING, /* OpenAPI 3.2: the whole query is one value */
	PARAMETER_IN_HEADER,
	PARAMETER_IN_COOKIE,
	PARAMETER_IN_FORM, /* Swagger 2; not in a contract */
	PARAMETER_IN_BODY, /* Swagger 2; not in a contract */
	PARAMETER_IN_COUNT,
};

/* The values of `in` as a document spells them. The entry of PARAMETER_UNKNOWN is NULL. */
extern const char *const parameter_in_names[PARAMETER_IN_COUNT];

struct contract_parameter {
	const char *name;
	enum parameter_in in;
	enum parameter_style style;
	bool explode;
	bool required;
	bool allows_empty;
	size_t schema; /* an index into contract.schemas, or SIZE_MAX to accept any text */

	/* The position of a path parameter, counted from 0. In "/files/{a}.{b}{c}", segment 1 has
	 * the two slots "{a}" and "{b}{c}", and c is part 1 of slot 1. */
	uint32_t segment;
	uint32_t slot;
	uint32_t n_parts; /* the number of parameters in the slot, or 0 if this is the only one */
	uint32_t part;

	/* Operations of a document that have the same route are merged into one. Their parameter
	 * lists are concatenated, and `variant` numbers them. A request must satisfy one list. */
	uint32_t variant;

	/* filled by the loader */
	struct style_field field;
	const char *place; /* its name in violations, such as "query seats" */
};

/* Checks a struct contract_parameter that the loader has read, and fills in its last members. */
bool parameter_finish(struct loader *l, void *object);

/* Validates the request's parameters. Call it after validating the body, so that the verdict lists
 * the violations of both. Returns false if it refuses the request, which only happens with
 * VALIDATION_ENFORCE. */
bool parameters_are_admitted(struct decision *decision);

#endif
