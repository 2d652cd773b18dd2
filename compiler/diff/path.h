/* The part of `toolkit diff` that detects whether a new path, such as /pets/mine, captures requests
 * that used to match an old one, such as /pets/{id}. */
#ifndef COMPILER_DIFF_PATH_H
#define COMPILER_DIFF_PATH_H

#include "compiler/diff/parts.h"

/* The paths that only the new version has, sorted by their shapes. */
struct added_paths {
	struct added_path *at;
	size_t n;
};

struct added_paths paths_added(struct arena *a, const struct model *old, const struct model *fresh);

/* Returns the added paths (struct model_path *) that shadow an old template. */
struct vec paths_shadowing(struct diff *d, const struct added_paths *added, const char *old);

/* Returns whether some URL matches both templates, and the gateway prefers `added` for it. */
bool template_shadows(const char *added, const char *old);

/* Returns whether each fixed segment of `added` is a valid value of the old path's parameter
 * there. */
bool template_takes_calls(
	struct diff *d, const char *added, const char *old, const struct model_operation *op);

#endif
