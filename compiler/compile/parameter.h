/* The parameters of an operation, as a gateway validates them. */
#ifndef COMPILER_COMPILE_PARAMETER_H
#define COMPILER_COMPILE_PARAMETER_H

#include "compiler/openapi/model.h"

struct schemas;

/* Sets the parameters of op->contract. Unless the document's requests are enforced, a parameter
 * that cannot be validated causes only a warning. */
void parameters_compile(struct schemas *schemas, const struct toolkit_settings *settings,
	struct model *m, struct model_operation *op);

#endif
