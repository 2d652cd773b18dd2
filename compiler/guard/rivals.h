/* Keeps `backendPath`, and a path in an operation's backends, from bypassing guards (ADR 187). A
 * rival of an operation is a hidden or stricter one whose path at the backend it reaches with some
 * values of its parameters. */
#ifndef COMPILER_GUARD_RIVALS_H
#define COMPILER_GUARD_RIVALS_H

#include "compiler/openapi/model.h"

/* Sets contract.rivals of the models' operations, and reports each path that always bypasses a
 * guard. The rivals are complete only if the URLs of all backends are resolved. */
void rivals_find(
	struct reader *whole, const struct vec *models, const struct toolkit_settings *settings);

#endif
