/* Detects Services of other workloads that would accidentally select the gateway's pods.
 *
 * Gateway pods have the common label `app: <api>`. It cannot be changed, because scripts rely on it
 * and a Deployment's selector is immutable. A Service conflicts with the gateway if it selects by
 * that label alone, and other pods have the label too.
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
