/* The rules of `toolkit diff` for CORS, which the row of that setting names. */
#ifndef COMPILER_DIFF_CORS_H
#define COMPILER_DIFF_CORS_H

#include "compiler/diff/state.h"

/* Compares the API's `cors`, and reports origins that get credentials for the first time. */
void diff_cors(struct diff *d);

/* Compares the `cors` of two operations if a rule or route sets it for either. */
void diff_operation_cors(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

#endif
