/* The steps around each command that needs a portal. */
#ifndef CLI_APICTL_PORTAL_SESSION_H
#define CLI_APICTL_PORTAL_SESSION_H

#include "cli/apictl/portal/client.h"

typedef bool session_fn(struct portal *p, const struct args *args, struct err *err);

/* Connects, asks for credentials if none are stored, and gets an access token. */
bool session_open(
	struct cli *cli, const struct args *args, struct portal *ret, struct err *err) MUST_CHECK;

/* Opens a session, calls fn, and closes it. */
bool session_run(
	struct cli *cli, const struct args *args, session_fn *fn, struct err *err) MUST_CHECK;

#endif
