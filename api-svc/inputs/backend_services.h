/* Checks that each backend URL such as http://orders.shop:8080 refers to an existing Service and
 * port (ADR 72).
 *
 * This takes two reconciles, because the URLs are known only after compiling, when no more objects
 * can be read. The first reconcile stores the hosts in status.backendHosts, and the second reads
 * their Services.
 */
#ifndef API_SVC_INPUTS_BACKEND_SERVICES_H
#define API_SVC_INPUTS_BACKEND_SERVICES_H

#include "lib/base/vec.h"
#include "lib/plan/check.h"

struct contract;
struct inputs;
struct json;
struct needs;
struct plan;

/* Fills in->service_calls with the backends' hosts and ports, which are copied from the contract
 * (the compiled gateway configuration). Adds a finding if a Service hides its pods from session
 * affinity. */
void backend_services_collect(struct inputs *in, const struct contract *c);

void backend_services_need(const struct inputs *in, struct needs *n);

/* Asks for the Service that a host in lower case names, if any. */
void backend_services_need_host(const struct inputs *in, const char *host, struct needs *n);

/* Returns whether such a host may lead to a server that is shared with other applications: a host
 * alias, an ExternalName Service, a Service of Knative, or a Service that cannot be read. */
bool backend_services_may_be_proxy(const struct inputs *in, const char *host);

/* Returns status.backendHosts, or NULL. */
const struct json *backend_services_hosts(const struct inputs *in);

/* Fails the condition BackendsReady if a Service or a port is missing. */
struct check backend_services_check(const struct inputs *in);

/* Returns the message of that check if a backend's Service has the API's name, and otherwise NULL.
 * It needs no object of the cluster. */
const char *backend_services_find_namesake(const struct inputs *in);

/* Writes status.backendHosts. */
void backend_services_record(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the names of the Services in status.backendHosts that are in the API's namespace. */
struct vec backend_services_local(const struct inputs *in);

#endif
