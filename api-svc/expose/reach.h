/* Whether calls through an Ingress, Route or VirtualService can reach the documents. The proxy
 * reports no error of these kinds, and the gateway's own address still works. */
#ifndef API_SVC_EXPOSE_REACH_H
#define API_SVC_EXPOSE_REACH_H

struct contract;
struct inputs;

/* Adds findings that are warnings. */
void reach_check(struct inputs *in, const struct contract *c);

#endif
