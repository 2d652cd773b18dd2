/* Explains libyaml's errors with their usual cause and its remedy. Internal to lib/yaml. */
#ifndef LIB_YAML_SYNTAX_H
#define LIB_YAML_SYNTAX_H

#include <yaml.h>

#include "lib/base/span.h"

struct err;

/* Part of libyaml's message for a surrogate pair, which is how JSON escapes an emoji. */
#define SYNTAX_BAD_ESCAPE "invalid Unicode character escape"

/* Sets err from the parser's error, and returns false. The message begins with the line and
 * column. */
bool syntax_explain(const yaml_parser_t *parser, struct span text, struct err *err);

#endif
