/* The part of `toolkit diff` that compares schemas.
 *
 * A change is compatible if the receiver accepts every value that the sender may send. Existing
 * clients send requests by the old schema, which the new schema must accept. For responses it is
 * the other way round. A keyword that this file has no rule for is compatible only if it is
 * unchanged.
 */
#ifndef COMPILER_DIFF_SCHEMA_H
#define COMPILER_DIFF_SCHEMA_H

#include "compiler/diff/parts.h"

void diff_schemas(struct diff *d, const struct json *old, struct place fresh, bool is_request);

#endif
