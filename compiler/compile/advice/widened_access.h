/* Warns if spec.security admits callers to an operation that its document keeps for others. */
#ifndef COMPILER_COMPILE_ADVICE_WIDENED_ACCESS_H
#define COMPILER_COMPILE_ADVICE_WIDENED_ACCESS_H

#include "compiler/openapi/model.h"

void widened_access_warn(const struct toolkit_inputs *in, struct model *m);

/* Returns the kinds of credentials (tokens, passwords and API keys) that are known to be enough for
 * the list, as a set of bits. The list may be NULL. */
unsigned int security_sufficient_kinds(
	const struct toolkit_inputs *in, const struct model_security *list);

#endif
