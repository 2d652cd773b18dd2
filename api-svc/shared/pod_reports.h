/* Reads what the pods of a SharedGateway report about all members together. */
#ifndef API_SVC_SHARED_POD_REPORTS_H
#define API_SVC_SHARED_POD_REPORTS_H

#include <stdbool.h>

struct inputs;
struct json;
struct plan;

/* Returns whether all pods read credentials from files that members share. Pods of 0.5.0 do not.
 * Returns was_shared if the reports prove neither. */
bool pod_reports_allow_sharing(struct plan *p, const struct inputs *in, bool was_shared);

/* Returns `unserved` of struct gateway_state. */
const struct json *pod_reports_list_unserved(struct plan *p, const struct inputs *in);

/* Sets status.usedPercent.memory from the fullest ready pod. */
void pod_reports_record_memory(struct plan *p, const struct inputs *in);

#endif
