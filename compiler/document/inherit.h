/* Documenting an operation must not change how its calls are forwarded, so it inherits those
 * settings from the route with `undocumented: true` that would otherwise take them. */
#ifndef COMPILER_DOCUMENT_INHERIT_H
#define COMPILER_DOCUMENT_INHERIT_H

#include "compiler/openapi/model.h"

/* Adds rules with the route's settings, which the operation's own rules and extensions beat. A
 * carved operation gets only the route's backendPath, mapped to its own path. Call it after
 * rules_match. `has_backend` says whether the document's root or the API has one. */
void inherit_from_route(struct model *m, struct model_operation *op, bool has_backend);

/* Returns whether a backendPath can have all parameters of the template. */
bool template_can_be_mapped(const char *template);

#endif
