/* x-apim-rate-limits: the names of RateLimitings for an API or an operation. */
#ifndef COMPILER_SETTING_RATE_LIMITS_H
#define COMPILER_SETTING_RATE_LIMITS_H

#include "compiler/setting/setting.h"

/* Writes the names into the contract's struct, and adds them to m->rate_limits. */
void rate_limits_read(const struct setting *s);

/* Reads `cost`, the place in a response from which limits on cost are charged. */
void rate_limits_read_cost(const struct setting *s);

/* Exempts the API from the built-in limits. compile/limit.h restores those that the namespace has
 * replaced. */
void rate_limits_skip_built_in(struct model *m);

bool rate_limits_contain(const struct tiers *list, const char *name);

#endif
