/* Resources, autoscaling, placement and disruption budget of one API, within the administrator's
 * maxima. */
#ifndef API_SVC_WORKLOAD_SIZING_H
#define API_SVC_WORKLOAD_SIZING_H

struct inputs;
struct plan;
struct pod;

/* Puts the API's own values into in->conf. */
void sizing_read(struct inputs *in);

void sizing_fill(const struct inputs *in, struct pod *pod);
void sizing_apply(struct plan *p, const struct inputs *in);

#endif
