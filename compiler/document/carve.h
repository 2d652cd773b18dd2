/* An optional rule may name a method and a path that no operation has, while a route forwards those
 * calls. If the rule has a guard, that path is "carved" out of the route: it gets an operation with
 * the route's settings, which the rule then matches. Where that is impossible, the route refuses
 * the calls. */
#ifndef COMPILER_DOCUMENT_CARVE_H
#define COMPILER_DOCUMENT_CARVE_H

#include "compiler/openapi/model.h"

/* Call it when all other operations are complete, including the hidden and removed ones. */
void carve_guarded_paths(struct model *m);

/* Adds a note for each rule with a guard whose tag or operationId matches nothing, if a route takes
 * undocumented calls. It needs the rules as their author wrote them. */
void carve_note_pathless_rules(struct model *m);

#endif
