/* Describes who may call an operation. */
#ifndef COMPILER_EXPLAIN_ACCESS_H
#define COMPILER_EXPLAIN_ACCESS_H

#include "compiler/explain/writer.h"

/* Adds the lines about the operation's credentials and scopes. */
void access_lines_add(const struct line_writer *w);

#endif
