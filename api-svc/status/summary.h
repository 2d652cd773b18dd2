/* status.summary: what guards an API, for the columns of kubectl get apis -o wide. */
#ifndef API_SVC_STATUS_SUMMARY_H
#define API_SVC_STATUS_SUMMARY_H

#include <stdbool.h>

struct contract;
struct plan;

/* Writes the summary, or keeps the last one until the contract is rolled out. `c` is NULL for an
 * unknown image. */
void summary_record(struct plan *p, const struct contract *c, bool rolled_out);

#endif
