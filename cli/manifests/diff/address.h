/* Finds the edits of manifests that change the address at which callers reach an API's Service. */
#ifndef CLI_MANIFESTS_DIFF_ADDRESS_H
#define CLI_MANIFESTS_DIFF_ADDRESS_H

#include "cli/manifests/versions.h"

/* Warns of a move to another gateway, and of a Service that changes its port or type. These
 * are only warnings, because files do not show which address the callers use. */
void address_compare(struct arena *a, const struct version *old, const struct version *fresh,
	struct toolkit_diagnostics *ret);

#endif
