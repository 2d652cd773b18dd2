/* The fields of an operation as a flat list: for the portal's search and its Markdown. */
#ifndef LIB_API_DOCUMENT_OUTLINE_H
#define LIB_API_DOCUMENT_OUTLINE_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct arena;
struct json;

enum outline_part {
	OUTLINE_PARAMETER,
	OUTLINE_REQUEST,
	OUTLINE_RESPONSE, /* the first with a status 2xx */
};

struct outline_field {
	enum outline_part part;
	const char *name;	 /* "cvc" */
	const char *path;	 /* "source.cvc"; of a parameter, its name */
	const char *in;		 /* of a parameter: "query"; otherwise NULL */
	const char *type;	 /* NULL: not declared */
	const char *description; /* NULL: none */
	const char *variant;	 /* the member of oneOf or anyOf that has it: "Card"; NULL: none */
	const struct json *schema;
	bool required;
};

/* With its `$ref` followed. NULL: the document has no such path. */
const struct json *outline_path_item(struct arena *a, const struct json *root, const char *path);

/* root: OpenAPI 3 or Swagger 2. NULL: the document has no such operation. */
const struct json *outline_operation(
	struct arena *a, const struct json *root, const char *method, const char *path);

/* struct outline_field *, by part. Large and recursive schemas are cut off. */
struct vec outline_fields(
	struct arena *a, const struct json *root, const char *method, const char *path);

#endif
