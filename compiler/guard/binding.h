/* Keeps the distinctions of a document's `security` when the API lists its own Securities.
 *
 * A scheme "binds" the listed Security of its name, or else those of its type. An operation then
 * requires the bound schemes of its entries. A Security that no scheme binds is accepted
 * wherever all bound ones are. The list of a rule for "*" is bound like the API's. That of another
 * rule is bound only where it has a whole combination of schemes. */
#ifndef COMPILER_GUARD_BINDING_H
#define COMPILER_GUARD_BINDING_H

#include "compiler/openapi/model.h"

/* Rewrites the `security` that access_apply has given to each operation. A Security that the inputs
 * lack has no known type, and is bound only by its name. */
void bindings_apply(struct model *m, const struct toolkit_inputs *in);

/* Refuses an edit if a listed Security that no scheme binds is kept out of all operations. */
void bindings_check(const struct vec *models);

#endif
