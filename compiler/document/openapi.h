/* The document as a whole: its OpenAPI version, title and base path. */
#ifndef COMPILER_DOCUMENT_OPENAPI_H
#define COMPILER_DOCUMENT_OPENAPI_H

#include "compiler/openapi/model.h"

/* As toolkit_parse, with the errors as diagnostics. Sets the root and the lines of r. */
bool openapi_parse(struct reader *r, struct toolkit_document *d);

/* Returns NULL if the text is no OpenAPI document. Otherwise the model has all that could be read,
 * and the diagnostics have the errors. fields: see toolkit_inputs; may be NULL. */
struct model *openapi_read(struct arena *a, const struct toolkit_document *d,
	const struct json *fields, struct toolkit_diagnostics *diagnostics);

#endif
