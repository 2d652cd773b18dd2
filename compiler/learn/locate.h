/* From a cause in the access log (gateway/schema/violation.h) to its place in the document. */
#ifndef COMPILER_LEARN_LOCATE_H
#define COMPILER_LEARN_LOCATE_H

#include "compiler/openapi/model.h"
#include "compiler/openapi/resource.h"

/* Each member is NULL if the document has no such place. */
struct site {
	const struct model_parameter *parameter; /* if the cause is about all of its value */
	const struct json *body;		 /* the object with `required`, likewise */
	const struct json *schema;		 /* that has the keyword */

	/* The outermost schema of the same value. A change here spares the other users of a
	 * component. */
	const struct json *use;
};

struct site site_find(struct resources *all, const struct model_operation *op, int status,
	const struct json *cause);

/* The requestBody, or the body parameter of Swagger 2. NULL: none. */
const struct json *site_request(const struct reader *r, const struct model_operation *op);

/* The JSONPath of a value of the document. */
const char *site_path(struct arena *a, const struct json *root, const struct json *v);

/* A string literal of JSONPath. */
const char *site_quote(struct arena *a, const char *text);

#endif
