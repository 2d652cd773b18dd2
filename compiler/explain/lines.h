/* Describes the settings of one operation as a list of {name, value, source} for display. */
#ifndef COMPILER_EXPLAIN_LINES_H
#define COMPILER_EXPLAIN_LINES_H

#include "compiler/explain/writer.h"

struct json *explained_lines(const struct explained *subject);

#endif
