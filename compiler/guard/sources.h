/* A setting can have several sources: an extension in the document, a field of the API, a route and
 * rules. The strongest replaces the others. This file refuses an edit in which that lifts a guard
 * by accident, and warns of lost rate limits and of other lost header rules. */
#ifndef COMPILER_GUARD_SOURCES_H
#define COMPILER_GUARD_SOURCES_H

#include "compiler/setting/setting.h"

/* Compares the sources of each setting. Call it before access_apply, which replaces the scopes. */
void guards_check_sources(struct model *m);

/* Returns whether the operation itself declares guards of the setting outside its extension. */
bool guards_are_declared(
	struct reader *r, const struct model_operation *op, const struct setting_row *row);

/* Returns whether the value lifts the guards of all weaker sources on purpose. */
bool guards_are_lifted_by(const struct json *value);

/* The rows of single settings name the functions below (setting/row.h). */

bool guards_are_in_value(const struct json *value);
bool guards_are_in_false(const struct json *value);
bool guards_are_in_security(const struct json *value);
bool guards_are_in_headers(const struct json *value);
bool guards_are_in_ranges(const struct json *value);

void guards_check_claims(const struct replacement *r);
void guards_check_headers(const struct replacement *r);
void guards_check_limits(const struct replacement *r);
void guards_check_ranges(const struct replacement *r);
void guards_check_scopes(const struct replacement *r);

struct place guards_find_declared_scopes(struct reader *r, const struct model_operation *op);

#endif
