/* Finds out whether an API is blocked or retired in the portal. Its gateway then refuses every
 * call, although the API's own status does not show it. */
#ifndef CLI_APICTL_CLUSTER_PORTAL_BLOCK_H
#define CLI_APICTL_CLUSTER_PORTAL_BLOCK_H

#include <stdbool.h>

#include "cli/apictl/cli/cli.h"
#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "portal/core/catalog.h"

struct err;

/* Sets *ret to the blocked catalog entry. Its id is NULL if the API is not blocked or there is no
 * portal. */
bool portal_block_find(
	struct cli *cli, struct ref api, struct entry *ret, struct err *err) MUST_CHECK;

#endif
