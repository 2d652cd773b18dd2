/* Finds the changes that break an MCP tool although its operation still works for other callers. */
#ifndef COMPILER_DIFF_TOOLS_H
#define COMPILER_DIFF_TOOLS_H

#include "compiler/diff/parts.h"

void diff_tools(struct diff *d, const struct model *old, const struct model *fresh);

#endif
