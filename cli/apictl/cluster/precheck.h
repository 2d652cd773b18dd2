/* The checks of `toolkit check` for an API that add or update is about to write.
 *
 * Objects that the API names are not looked up: a Security or TargetEndpoint may be applied later.
 */
#ifndef CLI_APICTL_CLUSTER_PRECHECK_H
#define CLI_APICTL_CLUSTER_PRECHECK_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct cli;
struct err;
struct json;

/* Checks the manifest `body` and its documents (struct document *, possibly none), and prints their
 * diagnostics to standard error. `live` is the existing API, or NULL. Errors that it already has
 * are tolerated, so that they can be corrected one at a time. */
bool precheck_api(struct cli *cli, const struct json *body, const struct json *live,
	const struct vec *documents, struct err *err) MUST_CHECK;

#endif
