/* One action of an overlay on one document, for overlay.c. */
#ifndef COMPILER_OVERLAY_ACTION_H
#define COMPILER_OVERLAY_ACTION_H

#include "compiler/openapi/reader.h"
#include "lib/base/map.h"

struct jsonpath;

/* What all overlays of an API have left. Below 0, the work stops. */
struct overlay_budget {
	int64_t steps;
	int64_t bytes;
};

struct overlay_action {
	struct reader *overlay;
	struct place place;
	const struct jsonpath *target;
	const struct jsonpath *copy; /* NULL: none */
	struct place update;
	bool removes;
	bool may_change_kind; /* version 1.0 lets a list replace a string */
};

/* A copy of a document that actions change. Its lines are not finished. */
struct draft {
	struct arena *a;
	struct overlay_budget *budget;
	struct json *root;
	struct yaml_lines *lines;
	size_t n_values;
	struct map marked_paths; /* by shape; see removed_note_marks */
};

void draft_init(struct draft *d, struct arena *a, const struct toolkit_document *from,
	struct overlay_budget *budget);

/* Returns the number of selected values. Errors go to the action's reader, except an exhausted
 * budget. */
size_t action_apply(const struct overlay_action *action, struct draft *d);

#endif
