/* The bodies that a document allows for an operation, and how each is read for its validation.
 *
 * JSON and forms are validated if the document has a schema for their type. Other bodies are
 * streamed. A request may only have a type that the document names: another could hide JSON.
 */
#ifndef GATEWAY_CORE_VALIDATE_BODY_H
#define GATEWAY_CORE_VALIDATE_BODY_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/validate/content.h"
#include "gateway/core/verdict.h"
#include "lib/base/attr.h"

struct arena;
struct schema;

enum {
	BODY_MAX_TYPES = 50, /* of one body */
	BODY_MAX_ANSWERS = 100,
};

/* One entry of the contract's list of schemas. */
struct contract_schema {
	const char *text;	       /* JSON: see gateway/schema/README.md */
	const struct schema *compiled; /* filled by the loader */
};

/* Lower case, without parameters. */
bool body_type_ok(const char *type);

/* The bodies of a request, or of the responses with one status. */
struct contract_body {
	uint16_t status; /* of a response: 200; 2 is every 2xx, 0 all others */
	bool required;	 /* of a request */
	struct contract_media *types;
	size_t n_types;
};

/* ---- requests ---- */

/* The step of a decision, before limits: a refused request counts against none. If hooks read the
 * body, body_is_as_documented validates it after them. */
bool body_is_admitted(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret);

/* Bytes of a request's body that its hooks ask for; 0: none does. */
size_t body_hooked(const struct core_request *r, const struct verdict *v);

bool body_is_as_documented(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret);

/* Adds the violations to those of the verdict. False: the verdict has become the refusal. */
bool body_result_apply(struct arena *a, const struct body_result *result, struct verdict *v);

/* ---- responses ---- */

/* Returns false if status 200 has a schema, which a caller could evade by asking for a range. */
bool body_response_allows_ranges(const struct contract_operation *op);

/* Its schema is NULL if a response of that status and type is not validated. */
struct body_check body_response_check(
	const struct contract *c, const struct verdict *v, unsigned int status, struct span type);

#endif
