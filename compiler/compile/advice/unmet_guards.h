/* Warns of guards that need a claim or a scope which an accepted kind of credential cannot supply.
 * The gateway refuses every such caller, which the author may not expect. */
#ifndef COMPILER_COMPILE_ADVICE_UNMET_GUARDS_H
#define COMPILER_COMPILE_ADVICE_UNMET_GUARDS_H

#include "compiler/openapi/model.h"

/* Checks the operations of `api`, which was compiled from m. Each Security is reported once, and so
 * is each operation whose scopes none of its known callers has. */
void unmet_guards_warn(const struct toolkit_inputs *in, struct model *m, const struct contract *c,
	const struct contract_api *api);

#endif
