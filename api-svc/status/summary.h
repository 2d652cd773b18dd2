/* Writes status.summary, which describes an API's protection in the columns of `kubectl get apis -o
 * wide`. */
#ifndef API_SVC_STATUS_SUMMARY_H
#define API_SVC_STATUS_SUMMARY_H

struct contract;
struct plan;

/* Writes the summary of the compiled configuration `c`, or keeps the previous summary until the
 * rollout is complete. `c` is NULL if the image's contents are unknown. */
void summary_record(struct plan *p, const struct contract *c, bool rolled_out);

#endif
