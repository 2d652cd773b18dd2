/* `apictl promote` runs the release of one namespace in another. */
#ifndef CLI_APICTL_RELEASE_PROMOTE_H
#define CLI_APICTL_RELEASE_PROMOTE_H

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"

/* Promotes the API of args->name. Each of the two contexts has its own cluster and namespace. */
bool promote_between(struct cli *source, struct cli *target, const struct args *args,
	struct err *err) MUST_CHECK;

#endif
