/* Whether the portal keeps callers from an API: blocked or retired there, its gateway refuses every
 * call, and nothing in the API's own status shows it. */
#ifndef CLI_APICTL_CLUSTER_PORTAL_BLOCK_H
#define CLI_APICTL_CLUSTER_PORTAL_BLOCK_H

#include <stdbool.h>

#include "cli/apictl/cli/cli.h"
#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "portal/core/catalog.h"

struct err;

/* *ret has the entry that the portal blocks; id NULL: calls pass, or there is no portal. */
bool lock_find(struct cli *cli, struct ref api, struct entry *ret, struct err *err) MUST_CHECK;

#endif
