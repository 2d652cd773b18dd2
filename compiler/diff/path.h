/* The part of `toolkit diff` that decides whether a new path takes calls from an old one. */
#ifndef COMPILER_DIFF_PATH_H
#define COMPILER_DIFF_PATH_H

#include "compiler/diff/parts.h"

/* Returns whether some URL matches both templates, and the gateway prefers `added` for it. */
bool template_shadows(const char *added, const char *old);

/* Returns whether each fixed segment of `added` is a valid value of the old path's parameter
 * there. */
bool template_takes_calls(
	struct reader *r, const char *added, const char *old, const struct model_operation *op);

#endif
