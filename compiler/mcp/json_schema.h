/* Exports schemas of any OpenAPI version as one self-contained JSON Schema 2020-12.
 *
 * A schema that is used once is inlined, and others go into $defs. The result does not depend on
 * the order of the document's members.
 */
#ifndef COMPILER_MCP_JSON_SCHEMA_H
#define COMPILER_MCP_JSON_SCHEMA_H

#include "compiler/openapi/resource.h"

struct export;

/* Response schemas are relaxed, because clients reject a result that does not fit its schema even
 * though the call has taken effect. */
enum export_kind {
	EXPORT_REQUEST,
	EXPORT_ENFORCED_RESPONSE, /* keeps the shape of values, and drops their limits */
	EXPORT_RESPONSE,	  /* keeps names and descriptions, and asserts nothing */
};

struct export *export_new(struct arena *a, struct resources *all, enum export_kind kind);

/* First count all schemas, then write them, then finish the root. An absent schema allows any
 * value. */
void export_count(struct export *e, struct place schema);
struct json *export_write(struct export *e, struct place schema);
void export_finish(struct export *e, struct json *root);

/* Returns the number of counted schemas. Counting stops beyond EXPORT_MAX_SCHEMAS. */
size_t export_size(const struct export *e);

enum {
	EXPORT_MAX_SCHEMAS = 5000,
};

/* Returns the types that a schema declares, directly or through references and compositions, as a
 * mask of enum value_type. */
unsigned int export_types(struct resources *all, struct place schema);

/* Works like export_write, and adds a top-level `type`. Without one, clients send an object as a
 * string. */
struct json *export_write_argument(struct export *e, struct place schema, bool is_body);

#endif
