/* The rules of `toolkit diff` for credentials and scopes. */
#ifndef COMPILER_DIFF_SECURITY_H
#define COMPILER_DIFF_SECURITY_H

#include "compiler/diff/parts.h"

void diff_security(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

/* Compares a newly declared HEAD with the old GET, which has served its calls. */
void diff_new_head(
	struct diff *d, const struct model_operation *get, const struct model_operation *head);

/* Compares the flows and token URLs of the schemes that the old operations name. */
void diff_schemes(struct diff *d, const struct model *old);

/* Adds the headers of the model's credentials to its default of allowHeaders, as the compiler does.
 */
void diff_complete_cors(struct arena *a, const struct toolkit_inputs *in, struct model *m);

/* The rows of sourceRanges and respond name these functions. */
void diff_operation_ranges(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);
void diff_fixed_response(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

#endif
