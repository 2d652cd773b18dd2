/* The rules of `toolkit diff` for credentials and scopes. */
#ifndef TOOLKIT_DIFF_SECURITY_H
#define TOOLKIT_DIFF_SECURITY_H

#include "toolkit/diff/parts.h"

void diff_security(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh);

/* The flows and token URLs of the schemes that the old operations name. */
void diff_schemes(struct diff *d, const struct model *old);

#endif
