/* Finds the part of an OpenAPI document that a request or response has violated. The input is a
 * "cause": the JSON description of one validation error in the gateway's access log
 * (gateway/schema/violation.h). */
#ifndef COMPILER_LEARN_LOCATE_H
#define COMPILER_LEARN_LOCATE_H

#include "compiler/openapi/model.h"
#include "compiler/openapi/resource.h"

/* The site of a validation error in the document. Members that do not apply are NULL. */
struct site {
	const struct model_parameter *parameter; /* set if the parameter as a whole is invalid */
	const struct json *body;		 /* set if the request body as a whole is invalid */
	const struct json *schema;		 /* the schema with the violated keyword */

	/* The place where `schema` is used, before $ref, allOf, anyOf and oneOf are followed. For a
	 * property "due: {$ref: Date}", `schema` is Date and `use` is {$ref: Date}. Editing `use`
	 * leaves the shared Date unchanged. */
	const struct json *use;

	const struct json *owner; /* the parameter that is invalid as a whole or in a part */
	/* These are true if a reference leads to `schema` or `use`, so others may share it. */
	bool schema_is_shared;
	bool use_is_shared;
	/* The first such reference and its target, if it is a $ref without other keywords. */
	const struct json *alias;
	const struct json *aliased;
};

/* Finds the site of a cause such as
 *   {"request":"application/json","schema":"/properties/due","keyword":"type","got":"null"}
 * If the cause has "response" instead of "request", the HTTP status selects the response. */
struct site site_find(struct resources *all, const struct model_operation *op, int status,
	const struct json *cause);

/* Returns the requestBody or Swagger 2's body parameter, or NULL if there is none. */
const struct json *site_request(struct reader *r, const struct model_operation *op);

/* Adds the objects and lists below `parent` to r->parents. Call it for the root, and again for a
 * value that has gained members. */
void site_index(const struct reader *r, const struct json *parent);

/* Returns the JSONPath of an object or list of the document. */
const char *site_path(const struct reader *r, const struct json *v);

/* Quotes a text as a JSONPath string literal. */
const char *site_quote(struct arena *a, const char *text);

#endif
