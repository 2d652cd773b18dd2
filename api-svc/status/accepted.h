/* Turns the findings and problems of the inputs into the conditions Accepted, UnusedFields and
 * ResolvedRefs. */
#ifndef API_SVC_STATUS_ACCEPTED_H
#define API_SVC_STATUS_ACCEPTED_H

struct inputs;
struct plan;

void inputs_add_checks(struct plan *p, const struct inputs *in);

#endif
