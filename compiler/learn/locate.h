/* Maps a cause in the access log (gateway/schema/violation.h) to its place in the document. */
#ifndef COMPILER_LEARN_LOCATE_H
#define COMPILER_LEARN_LOCATE_H

#include "compiler/openapi/model.h"
#include "compiler/openapi/resource.h"

/* Each member is NULL if the document has no such place. */
struct site {
	const struct model_parameter *parameter; /* set if the cause is about its whole value */
	const struct json *body;   /* the request body, if the cause is about all of it */
	const struct json *schema; /* the schema with the violated keyword */

	/* The outermost schema of the same value. A change here does not affect the other users of
	 * a component. */
	const struct json *use;
};

struct site site_find(struct resources *all, const struct model_operation *op, int status,
	const struct json *cause);

/* Returns the requestBody or Swagger 2's body parameter, or NULL if there is none. */
const struct json *site_request(const struct reader *r, const struct model_operation *op);

/* Returns the JSONPath of a value of the document. */
const char *site_path(struct arena *a, const struct json *root, const struct json *v);

/* Quotes a text as a JSONPath string literal. */
const char *site_quote(struct arena *a, const char *text);

#endif
