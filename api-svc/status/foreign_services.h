/* Detects Services of other workloads that would send their calls to the gateway, too.
 *
 * Gateway pods have the label `app: <api>`, which scripts rely on and which is part of the
 * Deployment's immutable selector. Their other labels are the operator's own. So a Service is in
 * conflict if its selector is that one label, and pods other than the gateway's have it.
 */
#ifndef API_SVC_STATUS_FOREIGN_SERVICES_H
#define API_SVC_STATUS_FOREIGN_SERVICES_H

#include "lib/plan/check.h"

struct inputs;
struct needs;

void foreign_services_need(const struct inputs *in, struct needs *n);

/* Records a conflict as a problem if the API has no Deployment yet, so that no pod starts. */
void foreign_services_read(struct inputs *in);

/* Reports a conflict in the condition ConfigurationValid if the gateway exists. It keeps
 * running. */
struct check foreign_services_check(const struct inputs *in);

#endif
