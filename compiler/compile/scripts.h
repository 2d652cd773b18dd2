/* Compiles the Lua scripts of request and response hooks. A document either contains a script, or
 * refers to one in in->scripts by name. The reader `whole` receives the diagnostics that belong to
 * no single document. */
#ifndef COMPILER_COMPILE_SCRIPTS_H
#define COMPILER_COMPILE_SCRIPTS_H

#include "compiler/openapi/model.h"

/* Looks up and compiles the scripts of all models (struct model *). */
struct contract_scripts scripts_compile(
	struct reader *whole, const struct vec *models, const struct toolkit_inputs *in);

/* Reports the diagnostics of scripts_compile. If in->scripts is NULL, names are not looked up. */
void scripts_check(struct reader *whole, const struct vec *models, const struct toolkit_inputs *in);

/* Returns the hooks for the contract. Call it after scripts_compile. */
struct contract_hooks scripts_placed(const struct model_hooks *h);

#endif
