/* Merges and compares two values of a setting. The values have the form of the API's fields. */
#ifndef COMPILER_SETTING_MERGE_H
#define COMPILER_SETTING_MERGE_H

#include "compiler/setting/row.h"

/* Merges `strong` with the row's remainder of `weak`. Maps merge by key. The lists `remove` and
 * `deny` are joined, as are those of a MERGE_ADDS setting. Any other value of strong replaces that
 * of weak. Either value may be NULL. */
const struct json *policy_merge(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong);

/* Returns the headers (const char *) that `headers.request` or `headers.response` names. */
struct vec policy_header_names(struct arena *a, const struct json *rules);

/* Returns whether the list has this header, in any spelling. */
bool policy_header_is_among(const struct vec *names, const char *name);

/* Returns a copy of `headers.request` or `headers.response` without the rules for these names. */
struct json *policy_headers_without(
	struct arena *a, const struct json *rules, const struct vec *names);

struct policy_difference {
	const char *text; /* "validation.requests: enforce instead of none" */
	bool is_loss;	  /* a part of the earlier value is replaced or dropped */
};

/* Adds a struct policy_difference for each innermost member that differs. With joins_lists,
 * two lists at `path` are compared entry by entry. */
void policy_differences(struct arena *a, const char *path, bool joins_lists,
	const struct json *before, const struct json *after, struct vec *ret);

/* Merges values of different authors: an API's and a policy's, or those of two policies. */
const struct json *policy_merge_authors(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong);

/* The `remainder` of a setting whose members exclude each other. */
const struct json *merge_keep_nothing(struct arena *a, const struct setting_pair *pair);

#endif
