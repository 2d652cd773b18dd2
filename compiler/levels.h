/* Tells an author where a setting works, after they have written it at a level that it lacks. The
 * texts follow from the model's table of settings. */
#ifndef COMPILER_LEVELS_H
#define COMPILER_LEVELS_H

#include "compiler/setting/row.h"

/* The places of a manifest in which a setting can be a field. */
enum field_level {
	FIELD_IN_API,
	FIELD_IN_RULE, /* or in a route */
	FIELD_IN_POLICY,
};

/* Returns why the key is no field at this level, and where to set it instead. The text continues
 * "is not a setting of …". Returns NULL if the key is not known at another level either. */
const char *levels_explain_field(const struct model *m, const char *key, enum field_level level);

/* Returns where in an API the key works, such as "set spec.cors for the whole API", or NULL if it
 * is no setting. */
const char *levels_locate_field(const struct model *m, const char *key);

/* Returns whether a document can have the row's extension at this level. */
bool levels_allow_extension(const struct setting_row *row, enum extension_level level);

/* Returns the remedy for an extension that is ignored where it is. `op` is the operation that has
 * it, or NULL if it is elsewhere. */
const char *levels_locate_extension(
	struct arena *a, const struct setting_row *row, const struct model_operation *op);

#endif
