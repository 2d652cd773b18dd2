/* Some defaults depend on whether an API has a document, and apply to its routes as well. */
#ifndef COMPILER_DIFF_DEFAULTS_H
#define COMPILER_DIFF_DEFAULTS_H

#include "compiler/diff/state.h"

/* Warns of each default that changes because the API gets or loses its document. */
void diff_defaults(struct diff *d);

/* Returns whether the version with the document has an empty list for this setting, which only
 * keeps the default of the version without one. */
bool diff_default_is_kept(const struct diff *d, const struct setting_row *row);

#endif
