/* Warns of guards that are probably lost by accident. A guard is a scope, a claim, a limit, a
 * header rule or an address range. */
#ifndef COMPILER_LINT_GUARDS_H
#define COMPILER_LINT_GUARDS_H

#include "compiler/setting/setting.h"

/* Warns if a setting replaces another one as a whole and drops a guard. Call it before
 * access_apply, which replaces the scopes. */
void guards_check_sources(struct model *m);

/* Reports a path that ends in a wildcard and lacks a guard of the same path with a parameter. Call
 * it after access_apply. route/check.h does this for routes. */
void guards_check_wildcards(struct model *m);

/* Returns whether the operation itself declares guards of the setting outside its extension. */
bool guards_are_declared(const struct model_operation *op, const struct setting_row *row);

/* The rows of single settings name these functions. */
const char *guards_find_lost_header(
	struct arena *a, const struct json *member, const struct json *replacement);
const char *guards_find_lost_range(
	struct arena *a, const struct json *member, const struct json *replacement);
void guards_check_declared_scopes(
	struct reader *r, const struct model_operation *op, const struct setting_origin *strong);

#endif
