/* The Lua scripts of hooks. A document contains a script, or names one of the inputs. `whole`
 * receives the diagnostics that belong to no document. */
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
