/* Checks that the Services in the URLs of backends exist and have those ports (ADR 72).
 *
 * Only a reconcile compiles, so `needs` does not know the URLs. status.backendHosts passes their
 * hosts on to the next reconcile, which reads the Services as dependencies.
 */
#ifndef API_SVC_INPUTS_BACKEND_SERVICES_H
#define API_SVC_INPUTS_BACKEND_SERVICES_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct contract;
struct inputs;
struct needs;
struct plan;

/* Fills in->service_calls from the contract's URLs, without keeping pointers into the contract. */
void backend_services_collect(struct inputs *in, const struct contract *c);

void backend_services_need(const struct inputs *in, struct needs *n);

/* Fails the condition BackendsReady if a Service or a port is missing. */
struct check backend_services_check(const struct inputs *in);

/* Writes status.backendHosts. */
void backend_services_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
