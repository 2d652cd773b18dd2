/* The schemas of all documents, as the list of a contract (gateway/schema/README.md).
 *
 * Swagger 2, OpenAPI 3.0 and 3.1 come out in one form. A schema that is referred to is one entry,
 * however many use it, in requests and responses alike. Keywords that only describe are left out.
 * The numbers of the entries follow from the order of the calls, not from that of a document.
 */
#ifndef COMPILER_SCHEMA_SCHEMA_H
#define COMPILER_SCHEMA_SCHEMA_H

#include "compiler/openapi/reader.h"

struct contract_schema;
struct schemas;
struct vec;

struct schemas *schemas_new(struct arena *a);

/* The number of an entry that accepts what any of the schemas accepts. places has struct place *,
 * at least one, and is sorted by the call. With only_warns, a malformed keyword is ignored. */
size_t schemas_add(struct schemas *all, struct reader *r, struct vec *places, bool only_warns);

/* The same for a schema in the form of a contract, which stands for the place. */
size_t schemas_add_lowered(
	struct schemas *all, struct reader *r, struct place p, const struct json *lowered);

/* Compiles the schemas that those refer to. Errors go to the reader of their document.
 * False: a gateway could not load the list. With only_warns, that is no error. */
bool schemas_finish(struct schemas *all, bool only_warns);

struct contract_schema *schemas_list(const struct schemas *all, size_t *ret_n);

/* It describes bytes, not JSON. */
bool schema_is_file(struct reader *r, const struct json *schema);

#endif
