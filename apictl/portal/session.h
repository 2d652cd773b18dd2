/* The steps around each command that needs a portal. */
#ifndef APICTL_PORTAL_SESSION_H
#define APICTL_PORTAL_SESSION_H

#include "apictl/portal/client.h"

typedef bool session_fn(struct portal *p, const struct args *args, struct err *err);

/* Connects, asks for credentials if none are stored, gets an access token and calls fn. */
bool session_run(
	struct cli *cli, const struct args *args, session_fn *fn, struct err *err) MUST_CHECK;

#endif
