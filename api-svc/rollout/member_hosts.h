/* Compares a member's spec.hosts with the list of its SharedGateway.
 *
 * A host is "new" until a revision that names it is accepted. An edit with a new host is refused
 * if the gateway does not list it, and waits until all pods do. If the gateway drops any other
 * host, the member only reports that, and its edits still apply. */
#ifndef API_SVC_ROLLOUT_MEMBER_HOSTS_H
#define API_SVC_ROLLOUT_MEMBER_HOSTS_H

#include "lib/plan/check.h"

struct inputs;
struct json;

/* Refuses an edit with a new host at which the member cannot be served. */
void member_hosts_read(struct inputs *in);

/* Returns the condition Programmed while a pod lacks a new host, and otherwise CHECK_NONE. */
struct check member_hosts_wait_check(const struct inputs *in);

/* Fails the condition HostsServed if the gateway has dropped a host, or allowedHosts refuses it. */
struct check member_hosts_check(const struct inputs *in);

/* Returns the name for the URLs of the revision that is accepted in `offer`: its first exact host
 * that the gateway serves, or else its name in the cluster. Returns NULL if it has no hosts. */
const char *member_hosts_choose_for_urls(
	const struct inputs *in, const char *gateway, const struct json *offer);

#endif
