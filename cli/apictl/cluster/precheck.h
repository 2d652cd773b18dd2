/* The checks of `toolkit check` for an API that add or update is about to write.
 *
 * Objects that the API names are not looked up: a Security or TargetEndpoint may be applied later.
 */
#ifndef CLI_APICTL_CLUSTER_PRECHECK_H
#define CLI_APICTL_CLUSTER_PRECHECK_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct cli;
struct err;
struct json;

/* body: the manifest to write. live: the API as it is, or NULL; its own errors are tolerated, so
 * that an edit can correct them one by one. documents: struct document *, may be empty. Their
 * errors and warnings go to standard error. */
bool precheck_api(struct cli *cli, const struct json *body, const struct json *live,
	const struct vec *documents, struct err *err) MUST_CHECK;

#endif
