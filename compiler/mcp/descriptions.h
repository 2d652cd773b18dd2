/* Passes the descriptions of MCP tools from the OpenAPI documents to a gateway (ADR 88).
 *
 * The documents in a gateway's image have no descriptions, so these are sent with the API's
 * settings, in a field of the form {"/base/path": {"instructions": "…", "tools": {"name": …}}}. A
 * tool's entry is its definition with everything but the descriptions removed.
 */
#ifndef COMPILER_MCP_DESCRIPTIONS_H
#define COMPILER_MCP_DESCRIPTIONS_H

#include "compiler/openapi/model.h"

/* Adds that field to `fields`, which may be NULL, if a model has tools. Returns the fields. */
struct json *descriptions_export(
	struct reader *whole, struct json *fields, const struct vec *models);

/* Copies the descriptions from m->fields into the model's tools. Descriptions that match nothing
 * are ignored, because the image of a rollback has other documents. */
void descriptions_import(struct model *m);

#endif
