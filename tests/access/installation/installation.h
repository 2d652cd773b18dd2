/* An installation in one process: api-svc, security-svc, the portal's handlers and the gateways'
 * cores, on an API server in memory and a simulated clock. ../simulated.py sends the commands. */
#ifndef TESTS_ACCESS_INSTALLATION_INSTALLATION_H
#define TESTS_ACCESS_INSTALLATION_INSTALLATION_H

#include "portal/core/portal.h"
#include "portal/web/request.h"
#include "tests/sim/chance.h"
#include "tests/support/memory.h"

#define SYSTEM_NAMESPACE "wso2-system"

struct installation {
	struct arena *arena; /* lives as long as one history */
	struct memory memory;
	struct chance chance;
	struct clock_ops clock;
	struct portal portal;
	bool is_portal_down;
	struct vec changes;  /* struct change *, which the portal has not seen yet */
	struct vec gateways; /* struct gateway * */
};

/* Carries out a command and returns its result, which may be NULL. The arena ends with it. */
typedef const struct json *command_fn(
	struct installation *in, struct arena *a, const struct json *args);

/* Ends the process with a message, because the history cannot continue. */
[[noreturn]] void installation_fail(const char *what, const char *why);

static inline int64_t installation_now_s(const struct installation *in)
{
	return in->memory.now_ms / 1000;
}

/* ---- portal.c ---- */

/* Starts a replica that knows only the stored objects. */
void portal_start(struct installation *in);

/* Passes the pending changes to the portal one by one, as its watches do. */
void portal_catch_up(struct installation *in);

/* `pages` maps the URLs that the portal may fetch to their JSON, and may be NULL. */
struct web_response portal_send(struct installation *in, struct arena *a,
	const struct web_request *request, const struct json *pages);

command_fn command_stop_portal;
command_fn command_restart_portal;
command_fn command_request;

/* ---- gateway.c ---- */

command_fn command_start_gateway;
command_fn command_call;

#endif
