/* Applies one action of an overlay to one document. */
#ifndef COMPILER_OVERLAY_ACTION_H
#define COMPILER_OVERLAY_ACTION_H

#include "compiler/openapi/reader.h"
#include "lib/base/map.h"

struct jsonpath;

/* The remaining budget of all overlays of an API. Work stops when either member is negative. */
struct overlay_budget {
	int64_t steps;
	int64_t bytes;
};

struct overlay_action {
	struct reader *overlay;
	struct place place;
	const struct jsonpath *target;
	const struct jsonpath *copy; /* selects a value to merge instead of `update`, or is NULL */
	struct place update;
	bool removes;
	bool may_change_kind; /* version 1.0 lets a list replace a string */
};

/* A mutable copy of a document. Call yaml_lines_finish on its lines before reading them. */
struct draft {
	struct arena *a;
	struct overlay_budget *budget;
	struct json *root;
	struct yaml_lines *lines;
	size_t n_values;
	struct map marked_paths; /* paths with a multi-segment parameter; see removed.h */
};

void draft_init(struct draft *d, struct arena *a, const struct toolkit_document *from,
	struct overlay_budget *budget);

/* Applies the action and returns the number of selected values. Errors go to the action's reader,
 * except an exhausted budget. */
size_t action_apply(const struct overlay_action *action, struct draft *d);

#endif
