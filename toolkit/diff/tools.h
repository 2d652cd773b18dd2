/* Changes that break a tool although its operation still works for other callers. */
#ifndef TOOLKIT_DIFF_TOOLS_H
#define TOOLKIT_DIFF_TOOLS_H

#include "toolkit/diff/parts.h"

void diff_tools(struct diff *d, const struct model *old, const struct model *fresh);

#endif
