/* The Lua scripts of hooks. A document contains a script, or names one of the inputs. `whole`
 * receives the diagnostics that belong to no document. */
#ifndef COMPILER_COMPILE_SCRIPTS_H
#define COMPILER_COMPILE_SCRIPTS_H

#include "compiler/openapi/model.h"

/* Looks up and compiles the scripts of all models (struct model *). */
struct contract_scripts scripts_compile(
	struct reader *whole, const struct vec *models, const struct toolkit_inputs *in);

/* Only the diagnostics of that. If in->scripts is NULL, names are not looked up. */
void scripts_check(struct reader *whole, const struct vec *models, const struct toolkit_inputs *in);

/* The hooks for the contract, after scripts_compile. */
struct contract_hooks scripts_placed(const struct model_hooks *h);

#endif
