/* The table of all settings that OpenAPI extensions (x-wso2-… and x-apim-…) can make, and the
 * functions that read the simpler ones. */
#ifndef COMPILER_EXTENSION_H
#define COMPILER_EXTENSION_H

#include "compiler/setting/setting.h"

/* Attaches the table to the model. Call it before anything is read. */
void extensions_attach(struct model *m);

/* Reads the settings of p, and warns of unknown and misplaced extensions. op is NULL unless p is an
 * operation. */
void extensions_read(
	struct model *m, struct model_operation *op, struct place p, enum extension_level level);

bool extension_is_ours(const char *name);

/* Returns whether the setting with this extension or field has the flag SETTING_OF_TRAFFIC. */
bool extension_is_of_traffic(const char *name);

/* Returns whether the value is a guard, if `name` is the extension or field of a setting. */
bool extension_restricts(const char *name, const struct json *value);

/* Returns the remedy for a misplaced extension, such as "move it to the root". */
const char *extension_locate(struct arena *a, const char *name);

/* Returns whether two operations have the same values for all extensions of the table. */
bool extensions_are_equal(const struct json *x, const struct json *y);

/* Returns the names (const char *) of the extensions for which `toolkit diff` warns of any
 * change. */
struct vec extensions_with_diff_warning(struct arena *a);

/* Reads the throttling tier of an operation, or of the root, for which m is NULL. */
struct model_tier extension_tier_of(struct reader *r, const struct model *m, struct place p);
struct model_hooks extension_hooks_of(struct reader *r, struct place p);

#endif
