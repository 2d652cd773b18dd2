/* The part of `toolkit diff` that compares parameters, request bodies and responses. */
#ifndef COMPILER_DIFF_MESSAGE_H
#define COMPILER_DIFF_MESSAGE_H

#include "compiler/diff/schema.h"

/* Compares two operations. Both documents must be Swagger 2, or both OpenAPI 3. */
void diff_messages(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

/* Returns false if the type, format or enum of the parameter rules the text out. */
bool path_parameter_may_be(
	struct diff *d, const struct model_operation *op, const char *name, const char *text);

#endif
