/* Refuses a promotion before it changes anything. */
#ifndef CLI_APICTL_RELEASE_CHECKS_H
#define CLI_APICTL_RELEASE_CHECKS_H

#include "cli/apictl/release/promotion.h"

/* Fails if the operator would refuse the release, or if an operation would lack a guard. Unless
 * `may_replace` is set, it also fails if the release brings a new URL, or replaces the target's own
 * overlays or hooks. Each such loss is printed to standard error, even if it is accepted. */
bool promotion_check(struct cli *target, const struct promotion *p, bool may_replace,
	struct err *err) MUST_CHECK;

#endif
