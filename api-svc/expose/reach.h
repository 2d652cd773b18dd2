/* Checks whether calls through an Ingress, Route or VirtualService can reach the API. Such mistakes
 * are easy to miss, because the proxy reports no error and the gateway's own address still
 * works. */
#ifndef API_SVC_EXPOSE_REACH_H
#define API_SVC_EXPOSE_REACH_H

struct contract;
struct inputs;

/* Adds warnings to the inputs' findings. */
void reach_check(struct inputs *in, const struct contract *c);

#endif
