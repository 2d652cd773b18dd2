/* Reads what the pods of a SharedGateway report about all members together. */
#ifndef API_SVC_SHARED_POD_REPORTS_H
#define API_SVC_SHARED_POD_REPORTS_H

struct inputs;
struct json;
struct plan;

/* Returns `unserved` of struct gateway_state. */
const struct json *pod_reports_list_unserved(struct plan *p, const struct inputs *in);

/* Sets status.usedPercent.memory from the fullest ready pod. */
void pod_reports_record_memory(struct plan *p, const struct inputs *in);

#endif
