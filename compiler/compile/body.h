/* What a document says about the bodies of its operations, for gateways that validate them, and the
 * examples that stand in for a backend. */
#ifndef COMPILER_COMPILE_BODY_H
#define COMPILER_COMPILE_BODY_H

#include "compiler/openapi/model.h"

/* Bodies of all documents; each schema is kept once. */
struct bodies;

/* Resolves contract.validation of each model against the settings, and compiles what it asks for.
 */
struct bodies *bodies_read(
	struct arena *a, const struct toolkit_settings *s, const struct vec *models);
struct contract_validation bodies_levels(struct contract_validation v); /* as a contract has them */
struct contract_schema *bodies_schemas(struct bodies *b, size_t *ret_n);
void bodies_put(
	const struct bodies *b, const struct model_operation *from, struct contract_operation *to);

#endif
