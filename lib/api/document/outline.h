/* Flattens the fields of an operation into a list, for the portal's search and its Markdown
 * pages. */
#ifndef LIB_API_DOCUMENT_OUTLINE_H
#define LIB_API_DOCUMENT_OUTLINE_H

#include "lib/base/vec.h"

struct arena;
struct json;

enum outline_part {
	OUTLINE_PARAMETER,
	OUTLINE_REQUEST,
	OUTLINE_RESPONSE, /* the first response with a 2xx status */
};

struct outline_field {
	enum outline_part part;
	const char *name;	 /* "cvc" */
	const char *path;	 /* "source.cvc", or the name of a parameter */
	const char *in;		 /* a parameter's location, such as "query"; otherwise NULL */
	const char *type;	 /* NULL if it is not declared */
	const char *description; /* may be NULL */
	const char *variant;	 /* its alternative of oneOf or anyOf, such as "Card", or NULL */
	const struct json *schema;
	bool required;
};

/* Returns the path item, following its `$ref`, or NULL if the document has no such path. */
const struct json *outline_path_item(struct arena *a, const struct json *root, const char *path);

/* Returns an operation of an OpenAPI 3 or Swagger 2 document, or NULL if it does not exist. */
const struct json *outline_operation(
	struct arena *a, const struct json *root, const char *method, const char *path);

/* Returns the operation's fields (struct outline_field *), ordered by part. Large and recursive
 * schemas are truncated. */
struct vec outline_fields(
	struct arena *a, const struct json *root, const char *method, const char *path);

#endif
