/* The part of `toolkit diff` that compares schemas.
 *
 * One side of a call sends values and the other receives them. For a request the old schema is the
 * sender, for a response the new one. A change is compatible if the sender meets each constraint
 * of the receiver. A constraint without a rule here counts as met only if it is unchanged.
 */
#ifndef COMPILER_DIFF_SCHEMA_H
#define COMPILER_DIFF_SCHEMA_H

#include "compiler/diff/parts.h"

void diff_schemas(struct diff *d, const struct json *old, struct place fresh, bool is_request);

#endif
