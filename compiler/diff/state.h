/* The state of one run of `toolkit diff`: its budget, and what it has already worked out.
 *
 * Schemas are shared through references, so a naive comparison repeats its work many times. Results
 * are therefore kept by the addresses of the values, which must not change afterwards. Work that
 * can still grow faster than the documents must be charged with diff_spend (ADR 150). */
#ifndef COMPILER_DIFF_STATE_H
#define COMPILER_DIFF_STATE_H

#include "compiler/openapi/model.h"
#include "compiler/openapi/path_index.h"

enum {
	STEPS_PER_LOOKUP = 8, /* in a hash table */
};

/* The work that a comparison may still do. One step is about one comparison of two names. */
struct diff_budget {
	int64_t steps;
	size_t max_used; /* the limit for the arena's size, in bytes */
	bool is_spent;
	struct toolkit_diagnostics discarded; /* findings of the unfinished comparisons */
};

/* One traversal of schemas. If it finds no difference, later ones skip all that it has visited. */
struct walk {
	bool is_clean;
};

struct diff {
	struct arena *a;
	struct reader *old;
	struct reader *fresh; /* "fresh" always means the new version */
	struct vec pending;   /* struct comparison *: the queue of diff_schemas */
	struct diff_budget budget;
	struct model *old_model;
	struct model *fresh_model;
	struct path_index old_paths; /* the two indexes are built on first use */
	struct path_index fresh_paths;
	/* The old and the new inputs, which supply the types of the known Securities. */
	const struct toolkit_inputs *before;
	const struct toolkit_inputs *after;
	const struct model_operation *only; /* if not NULL, only this operation is compared */

	struct walk *walk;   /* the current search for breaking changes */
	struct map compared; /* struct walk *, by the pair of schemas that it has compared */
	struct map equated;  /* the same for diff_values_are_equal */
	struct map memos;    /* see diff_memo */
};

/* Charges the steps, and checks the memory. Returns false once the budget is spent. It then reports
 * NotCompared, and the readers discard all later findings. */
bool diff_spend(struct diff *d, size_t steps);

/* Records in `visited` that the walk has reached a tuple of n addresses. Returns false if this walk
 * or a clean one was there before. */
bool walk_visit(
	struct arena *a, struct walk *walk, struct map *visited, const void *const *ids, size_t n);

/* The results that are kept for a value. */
enum memo_kind {
	MEMO_ELEMENTS,
	MEMO_TARGETS,
	MEMO_NULLNESS,
	MEMO_HAS_NULL,
	MEMO_DESCENDANTS,
	MEMO_SUBTYPES,
	MEMO_TAGS,
	MEMO_PARAMETERS,
};

/* Returns `size` bytes in which to keep a result for v. They are zero on the first call, which sets
 * *ret_is_new. */
void *diff_memo(struct diff *d, enum memo_kind kind, const void *v, size_t size, bool *ret_is_new);

/* Works like json_equal, and charges the budget. */
bool diff_literals_are_equal(struct diff *d, const struct json *x, const struct json *y);

/* Returns the list's first element that equals the value, or NULL. A single value counts as a list
 * of one, because `type` may be written either way. */
const struct json *diff_list_find(
	struct diff *d, const struct json *list, const struct json *wanted);

#endif
