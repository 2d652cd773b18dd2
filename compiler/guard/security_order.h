/* Compares the `security` of two secured operations. */
#ifndef COMPILER_GUARD_SECURITY_ORDER_H
#define COMPILER_GUARD_SECURITY_ORDER_H

#include "compiler/openapi/model.h"

enum security_part {
	SECURITY_SCHEMES = 1 << 0,
	SECURITY_SCOPES = 1 << 1,
};

/* Returns whether every caller who satisfies `given` also satisfies `needed`, as far as these parts
 * are concerned. Schemes with different names count as different credentials. */
bool security_implies(const struct model_operation *given, const struct model_operation *needed,
	unsigned int parts);

bool security_lists(const struct model_security *list, const char *name);

/* Returns whether `lax` admits callers of the Securities that are listed for `strict`, an operation
 * of m, although the document keeps them from it. See guard/binding.h. */
bool security_binding_is_lost(const struct model *m, const struct model_operation *strict,
	const struct model_operation *lax);

/* Returns whether a rule or an extension replaces the scopes in the operation's `security`. */
bool security_scopes_are_replaced(const struct model_operation *op);

/* Returns a scope of the operation that `present` lacks, or NULL if `present` satisfies the
 * operation. Unless it requires all of its scopes, any one is enough. */
const char *security_scope_lacking(const struct model_operation *op, const struct vec *present);

#endif
