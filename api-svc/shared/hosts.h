/* Passes a SharedGateway's spec.hosts to its pods. The list is part of the pod template, and lacks
 * the hosts that allowedHosts refuses. */
#ifndef API_SVC_SHARED_HOSTS_H
#define API_SVC_SHARED_HOSTS_H

#include "lib/plan/check.h"

struct inputs;
struct json;
struct plan;
struct pod;

void hosts_fill(const struct inputs *in, struct pod *pod);

/* Fails the condition HostsServed if allowedHosts refuses a host. */
struct check hosts_check(const struct inputs *in);

/* Returns the names at which the pod template and all pods serve members, or NULL if there is none.
 * Schedules a reconcile while a pod lacks one of the template's. */
const struct json *hosts_of_all_pods(struct plan *p, const struct inputs *in);

/* Returns the name for the URLs of members without hosts, or NULL. `preferred` is the name in the
 * gateway's own certificate, and may be NULL. */
const char *hosts_choose_for_urls(const struct inputs *in, const char *preferred);

#endif
