/* Tells the author of a route which methods it takes away from a wider route. */
#ifndef COMPILER_GUARD_CLOSED_METHODS_H
#define COMPILER_GUARD_CLOSED_METHODS_H

#include "compiler/openapi/path_index.h"

/* Adds a note for each route whose other methods get 405 although a wider route has them. The note
 * has the route that would pass them on. A documented path below a route with `undocumented: true`
 * gets a note, too. */
void closed_methods_note(struct model *m, const struct path_index *index);

#endif
