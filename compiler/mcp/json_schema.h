/* Schemas of any OpenAPI version, as one JSON Schema 2020-12 that refers only to itself.
 *
 * A schema that is used once stands in its place, and others stand in $defs. The result does not
 * depend on the order of the document's members.
 */
#ifndef COMPILER_MCP_JSON_SCHEMA_H
#define COMPILER_MCP_JSON_SCHEMA_H

#include "compiler/openapi/resource.h"

struct export;

/* Clients reject a result that does not fit its schema, after the call has taken effect. */
enum export_kind {
	EXPORT_REQUEST,
	EXPORT_ENFORCED_RESPONSE, /* keeps the shape of values, and drops their limits */
	EXPORT_RESPONSE,	  /* keeps names and descriptions, and asserts nothing */
};

struct export *export_new(struct arena *a, struct resources *all, enum export_kind kind);

/* First count all schemas, then write them, then finish the root. An absent schema allows all. */
void export_count(struct export *e, struct place schema);
struct json *export_write(struct export *e, struct place schema);
void export_finish(struct export *e, struct json *root);

size_t export_size(const struct export *e); /* the schemas counted; counting stops at the limit */

enum {
	EXPORT_MAX_SCHEMAS = 5000,
};

/* The types that a schema names, also through references and compositions, as enum value_type. */
unsigned int export_types(struct resources *all, struct place schema);

/* As export_write, with a `type` at the top: without one, clients send an object as a string. */
struct json *export_write_argument(struct export *e, struct place schema, bool is_body);

#endif
