/* A setting can have several sources: an extension in the document, a field of the API, a route and
 * rules. A stronger source replaces a weaker one. This file refuses an edit in which that lifts a
 * guard by accident, and warns of lost rate limits and of other lost header rules. */
#ifndef COMPILER_GUARD_SOURCES_H
#define COMPILER_GUARD_SOURCES_H

#include "compiler/setting/setting.h"

/* Compares the sources of each setting, at the root and at all operations. Call it before
 * access_apply, which replaces the scopes. */
void sources_check(struct model *m);

/* Does the same for one operation that is added later. */
void sources_check_operation(struct model *m, const struct model_operation *op);

/* Returns whether the value lifts the scopes in the operation's document. It has that effect even
 * if a later rule replaces it. */
bool value_lifts_declared_scopes(struct model *m, const struct model_operation *op,
	const struct setting_row *row, const struct json *value);

#endif
