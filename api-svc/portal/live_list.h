/* What depends on the version of the portal's live list that a gateway's image reads. */
#ifndef API_SVC_PORTAL_LIVE_LIST_H
#define API_SVC_PORTAL_LIVE_LIST_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct inputs;
struct pod;

/* Marks a pod that reads version 2, and keeps the kubelet from restarting it while it waits for its
 * first list. The pod must already have the portal's variables. */
void live_list_fill(const struct inputs *in, struct pod *pod);

/* Reports pods that read only version 1 while the revocations do not fit into it, or while a
 * subscription is blocked without a revocation. */
struct check live_list_check(const struct inputs *in);

/* Returns whether a pod of the API reads version 1, or will do so once it has started. */
bool gateway_reads_old_list(const struct inputs *in);

#endif
