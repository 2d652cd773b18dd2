/* Finds out whether an API is blocked or retired in the portal. Its gateway then refuses every
 * call, although the API is ready. */
#ifndef CLI_APICTL_CLUSTER_PORTAL_BLOCK_H
#define CLI_APICTL_CLUSTER_PORTAL_BLOCK_H

#include "cli/apictl/cli/cli.h"
#include "lib/api/object.h"
#include "lib/base/attr.h"
#include "portal/core/catalog.h"

struct err;

/* Sets *ret to the blocked catalog entry. Its id is NULL if the API is not blocked or there is no
 * portal. */
bool portal_block_find(
	struct cli *cli, struct ref api, struct entry *ret, struct err *err) MUST_CHECK;

/* Does the same from status.portal, which follows a moment later but needs no further rights.
 * Returns false if the API has no such status. */
bool portal_block_from_status(const struct json *api, struct entry *ret);

#endif
