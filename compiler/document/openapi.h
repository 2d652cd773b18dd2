/* The document as a whole: its OpenAPI version, title and base path. */
#ifndef COMPILER_DOCUMENT_OPENAPI_H
#define COMPILER_DOCUMENT_OPENAPI_H

#include "compiler/openapi/model.h"

/* Reports the message of a failed parse as a diagnostic with its line. */
void syntax_error_report(struct reader *r, const char *message);

/* Works like toolkit_parse, but reports errors as diagnostics. Sets the root and the lines of r. */
bool openapi_parse(struct reader *r, struct toolkit_document *d);

/* Reads a document into a model, or returns NULL if it is not an OpenAPI document. After errors,
 * which go to the diagnostics, the model has all that could be read. Of `in`, it reads
 * only `fields`, `is_accepted_revision` and the Securities. */
struct model *openapi_read(struct arena *a, const struct toolkit_document *d,
	const struct toolkit_inputs *in, struct toolkit_diagnostics *diagnostics);

#endif
