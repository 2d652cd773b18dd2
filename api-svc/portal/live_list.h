/* Adapts a gateway's probes to the portal's live list. */
#ifndef API_SVC_PORTAL_LIVE_LIST_H
#define API_SVC_PORTAL_LIVE_LIST_H

struct inputs;
struct pod;

/* Keeps the kubelet from restarting a pod while it waits for its first list. The pod must already
 * have the portal's variables. */
void live_list_fill(const struct inputs *in, struct pod *pod);

#endif
