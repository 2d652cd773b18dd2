/* Keeps `backendPath` from bypassing guards (ADR 187). A rival of an operation is a hidden or
 * stricter one whose path at the backend it reaches with some values of its parameters. */
#ifndef COMPILER_COMPILE_RIVALS_H
#define COMPILER_COMPILE_RIVALS_H

#include "compiler/openapi/model.h"

/* Sets contract.rivals of the models' operations. The URLs of all backends must be resolved. */
void rivals_find(
	struct reader *whole, const struct vec *models, const struct toolkit_settings *settings);

#endif
