/* The bodies that a document allows for an operation, and their validation.
 *
 * A body is validated if it has a JSON type for which the document has a schema. Other bodies are
 * streamed. A request may only have a type that the document names: another could hide JSON.
 */
#ifndef GATEWAY_CORE_VALIDATE_BODY_H
#define GATEWAY_CORE_VALIDATE_BODY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gateway/core/verdict.h"
#include "gateway/schema/violation.h"
#include "lib/base/attr.h"

struct arena;
struct schema;

enum {
	BODY_MAX_BYTES = 1024 * 1024, /* of a body that is validated */
	BODY_MAX_TYPES = 50,	      /* of one body */
	BODY_MAX_ANSWERS = 100,
};

/* One entry of the contract's list of schemas. */
struct contract_schema {
	const char *text;	       /* JSON: see gateway/schema/README.md */
	const struct schema *compiled; /* filled by the loader */
};

struct contract_media {
	const char *type; /* lower case, without parameters: "application/json", "text/ *" */
	size_t schema;	  /* index into contract.schemas; SIZE_MAX: not validated */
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

/* ---- one body: these may run in any thread ---- */

struct body_check {
	const struct contract_schema *schema;
	enum validation_level level;
	bool is_response;
	int64_t max_steps; /* 0: all that a body may take */
};

struct body_result {
	struct violations violations;
	bool is_refused;    /* else the violations are only reported */
	bool is_too_costly; /* the steps ran out */
};

struct body_result body_validate(struct arena *a, const struct body_check *check, struct span body);

/* ---- requests ---- */

/* The step of a decision, before limits: a refused request counts against none. If hooks read the
 * body, body_is_as_documented validates it after them. */
bool body_is_admitted(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret);

/* Bytes of a request's body that its hooks ask for; 0: none does. */
size_t body_hooked(const struct core_request *r, const struct verdict *v);

bool body_is_as_documented(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret);

/* ---- responses ---- */

/* NULL: a response of that status and type is not validated. */
const struct contract_schema *body_answer_schema(const struct contract *c,
	const struct contract_operation *op, unsigned int status, struct span type);

#endif
