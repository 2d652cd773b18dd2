/* The part of `toolkit diff` that compares schemas.
 *
 * One side of a call sends values and the other receives them. For a request the old schema is the
 * sender, for a response the new one. A change is compatible if the sender meets each constraint
 * of the receiver. A constraint without a rule here counts as met only if it is unchanged.
 */
#ifndef TOOLKIT_DIFF_SCHEMA_H
#define TOOLKIT_DIFF_SCHEMA_H

#include "toolkit/model.h"

struct diff {
	struct arena *a;
	struct reader *old;
	struct reader *fresh;
	void *compared; /* a tree of tsearch(3): schemas may refer to themselves */
};

/* An absent schema allows every value. */
void diff_schemas(struct diff *d, const struct json *old, struct place fresh, bool is_request);

/* Follows `$ref` and ignores descriptions and examples. */
bool diff_values_are_equal(const struct diff *d, const struct json *old, const struct json *fresh);

bool diff_list_has(const struct json *list, const struct json *wanted);

void diff_release(struct diff *d);

#endif
