/* The table of all settings, and the readers of those without a file of their own. */
#ifndef COMPILER_SETTING_EXTENSION_H
#define COMPILER_SETTING_EXTENSION_H

#include "compiler/setting/setting.h"

/* Gives the model the table, before anything is read. */
void extensions_attach(struct model *m);

/* Reads the settings of p, and warns of unknown and misplaced extensions. op is NULL unless p is an
 * operation. */
void extensions_read(
	struct model *m, struct model_operation *op, struct place p, enum extension_level level);

bool extension_is_ours(const char *name);

/* For messages: "root or the operation". */
const char *extension_levels(const char *name);

/* Two operations have the same values for all extensions of the table. */
bool extensions_are_equal(const struct json *x, const struct json *y);

/* const char *: the names of those for which `toolkit diff` warns of any change. */
struct vec extensions_with_diff_warning(struct arena *a);

/* m is NULL if p is the root. */
struct model_tier extension_tier_of(struct reader *r, const struct model *m, struct place p);
struct model_hooks extension_hooks_of(struct reader *r, struct place p);

#endif
