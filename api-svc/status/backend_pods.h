/* The condition BackendUnavailable: a backend's Service has had no ready pod for a minute (ADR 72).
 * Only Services of the API's namespace are checked, because the operator may lack the right to
 * read the EndpointSlices of others. */
#ifndef API_SVC_STATUS_BACKEND_PODS_H
#define API_SVC_STATUS_BACKEND_PODS_H

struct inputs;
struct needs;
struct plan;

void backend_pods_need(const struct inputs *in, struct needs *n);

/* Sets the condition, and records in the status since when each Service has had no ready pod. */
void backend_pods_report(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
