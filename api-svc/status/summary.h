/* status.summary: what guards an API, for the columns of kubectl get apis -o wide. */
#ifndef API_SVC_STATUS_SUMMARY_H
#define API_SVC_STATUS_SUMMARY_H

#include <stdbool.h>

struct contract;
struct plan;

/* Until the contract is rolled out, the last summary stays. c is NULL for an unknown image. */
void summary_record(struct plan *p, const struct contract *c, bool rolled_out);

#endif
