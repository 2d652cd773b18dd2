/* The parameters that a document declares for an operation, and their validation.
 *
 * The request is only read: the backend gets it as it was sent. Undeclared parameters pass.
 */
#ifndef GATEWAY_CORE_VALIDATE_PARAMETER_H
#define GATEWAY_CORE_VALIDATE_PARAMETER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gateway/core/validate/style.h"

struct decision;
struct loader;

enum {
	PARAMETERS_MAX = 250000, /* of a document; references to path items multiply them */
	PARAMETERS_MAX_ADJACENT = 8,
};

enum parameter_in {
	PARAMETER_UNKNOWN, /* no name, no valid `in`, or a `$ref` without a target */
	PARAMETER_IN_PATH,
	PARAMETER_IN_QUERY,
	PARAMETER_IN_QUERYSTRING, /* OpenAPI 3.2: the whole query is one value */
	PARAMETER_IN_HEADER,
	PARAMETER_IN_COOKIE,
	PARAMETER_IN_FORM, /* Swagger 2; not in a contract */
	PARAMETER_IN_BODY, /* the same */
	PARAMETER_IN_COUNT,
};

/* As in a document; NULL for PARAMETER_UNKNOWN. */
extern const char *const parameter_in_names[PARAMETER_IN_COUNT];

struct contract_parameter {
	const char *name;
	enum parameter_in in;
	enum parameter_style style;
	bool explode;
	bool required;
	bool allows_empty;
	size_t schema;	  /* index into contract.schemas; SIZE_MAX: any text */
	uint32_t segment; /* in the path: the number of the template's segment, */
	uint32_t slot;	  /* and of the parameter in that segment */
	uint32_t n_parts; /* adjacent parameters, as in "{id}{suffix}", share a slot; else 0 */
	uint32_t part;

	/* Joined operations have different parameters, and a request satisfies those of one. The
	 * parameters of a variant stand together. */
	uint32_t variant;

	/* filled by the loader */
	struct style_field field;
	const char *place; /* "query seats" */
};

bool parameter_finish(struct loader *l, void *object);

/* A step of a decision, after that of the body. Only VALIDATION_ENFORCE refuses a request. */
bool parameters_are_admitted(struct decision *d);

#endif
