/* Resolves the $ref of a schema: JSON pointers, and in OpenAPI 3.1 also $id and anchors.
 *
 * Nothing is fetched: a URI is only the name of a schema in the document. Documents often repeat an
 * $id or an anchor, so one in the same component is preferred.
 */
#ifndef COMPILER_OPENAPI_RESOURCE_H
#define COMPILER_OPENAPI_RESOURCE_H

#include "compiler/openapi/reader.h"
#include "lib/base/map.h"
#include "lib/base/vec.h"

/* A schema resource is a schema with an $id, an outermost schema, or the document. */
struct resource {
	const char *uri;
	const struct json *root;    /* where JSON pointers start */
	const struct json *top;	    /* the outermost schema around it */
	struct map anchors;	    /* struct located *, by name */
	struct vec dynamic_anchors; /* struct located * */
};

/* A schema, and the resource that its references are relative to. */
struct located {
	struct place place;
	const struct resource *resource;
};

/* The resources of one document. */
struct resources {
	struct reader *r;
	bool is_2020; /* the dialect of OpenAPI 3.1 */
	struct resource document;
	struct map by_schema; /* struct resource *, by the address of the schema that begins it */
	struct map by_uri;    /* struct resource *, by its resolved $id */
	struct map members;   /* the index for reference_member */
};

/* These functions return whether the keyword's value is one schema, or a list or map of schemas. */
bool keyword_has_schema(const char *keyword);
bool keyword_has_schemas(const char *keyword);

struct resources *resources_index(struct reader *r);

/* Pairs the schema at p with its resource. `around` is the enclosing resource, or NULL for an
 * outermost schema. */
struct located resources_locate(
	const struct resources *all, const struct resource *around, struct place p);

/* Resolves a reference relative to `from`. Returns false if the document has no such value. */
bool resources_resolve(
	struct resources *all, const struct resource *from, const char *ref, struct located *ret);

#endif
