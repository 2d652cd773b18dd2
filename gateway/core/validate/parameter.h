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
	size_t schema;	  /* an index into contract.schemas, or SIZE_MAX to accept any text */
	uint32_t segment; /* for a path parameter, its segment of the template */
	uint32_t slot;	  /* its position within that segment */
	uint32_t n_parts; /* how many parameters share the slot, as in "{id}{suffix}", or 0 */
	uint32_t part;

	/* When operations are merged, each one's parameters form a variant, and a request must
	 * satisfy one variant. The parameters of a variant are adjacent in the list. */
	uint32_t variant;

	/* filled by the loader */
	struct style_field field;
	const char *place; /* "query seats" */
};

bool parameter_finish(struct loader *l, void *object);

/* Validates the request's parameters. This step of a decision follows that of the body. Only
 * VALIDATION_ENFORCE refuses a request. */
bool parameters_are_admitted(struct decision *d);

#endif
