/* The part of `toolkit diff` that detects whether a new path, such as /pets/mine, captures requests
 * that used to match an old one, such as /pets/{id}. */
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
