/* Condition DocumentWarnings. */
#ifndef API_SVC_INPUTS_WARNINGS_H
#define API_SVC_INPUTS_WARNINGS_H

struct inputs;
struct plan;

void warnings_judge(struct plan *p, const struct inputs *in);

#endif
