/* The table of all settings, and the readers of those without a file of their own.
 *
 * A setting has up to two sources: an extension of the document, and a field of the API. From the
 * weakest to the strongest: the root's extension, the operation's extension, the API's field, and
 * the last matching rule of spec.operations. */
#ifndef TOOLKIT_OPENAPI_EXTENSION_H
#define TOOLKIT_OPENAPI_EXTENSION_H

#include "toolkit/openapi/model.h"

enum extension_level {
	EXTENSION_AT_ROOT,
	EXTENSION_AT_PATH,
	EXTENSION_AT_OPERATION
};

/* The source of a setting that applies. Its reader writes into m->contract, m->inherited or
 * op->contract. */
struct setting {
	struct reader *r;
	struct model *m;
	struct model_operation *op; /* NULL at the root */
	struct place p;
};

/* That source at the root (op is NULL) or at an operation, by the name of the extension. Its value
 * is NULL if there is none at that level. */
struct place setting_place(struct model *m, const struct model_operation *op, const char *name);

bool setting_has_field(const char *field, enum extension_level level);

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
