/* Makes the HTTP requests of handlers: to the company's OpenID provider, and from the console to
 * gateways. */
#ifndef PORTAL_SERVER_FETCH_H
#define PORTAL_SERVER_FETCH_H

#include "lib/base/clock.h"
#include "portal/core/txn.h"

/* Limits on concurrent requests. Further ones fail at once, so that a slow server blocks no other
 * requests. */
enum {
	FETCH_MAX = 16, /* to the OpenID provider */
	FETCH_MAX_CONSOLE = 16,
	FETCH_MAX_CONSOLE_USER = 4,
};

struct fetcher;

struct fetcher *fetcher_new(struct clock_ops clock);
void fetcher_free(struct fetcher *x); /* accepts NULL */

struct fetch_ops fetch_ops(struct fetcher *x);

#endif
