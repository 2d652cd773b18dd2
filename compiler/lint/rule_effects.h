/* Warns of the settings in rules and routes that have no effect on any of their operations.
 *
 * A setting has no effect if stronger sources replace it, or if it meets an obstacle
 * (lint/obstacle.h). A setting whose value applies anyway gets no warning, because its author gets
 * what they wrote. Neither does a default that only narrower rules replace, nor a rule that matches
 * nothing. */
#ifndef COMPILER_LINT_RULE_EFFECTS_H
#define COMPILER_LINT_RULE_EFFECTS_H

#include "lib/base/vec.h"

/* Checks the rules of an API, given all its models (struct model *), which must have no errors. */
void rule_effects_check(const struct vec *models);

#endif
