/* Decides whether a pod is ready before it has the portal's live list (ADR 161).
 *
 * Without a list, the portal's tokens and API keys get 503. A pod that accepts them is unready
 * - for its first seconds;
 * - while another replica has a list, so that a rollout replaces no working pod;
 * - as long as it has no other callers.
 * Any other pod waits only for the end of its first request, since the list may block its API.
 */
#ifndef GATEWAY_NGINX_AUTH_FIRST_LIST_H
#define GATEWAY_NGINX_AUTH_FIRST_LIST_H

#include "gateway/nginx/context.h"

/* The progress of the polling, which all workers see. It never goes back. */
enum first_list {
	FIRST_LIST_REQUESTED,
	FIRST_LIST_FAILED,
	FIRST_LIST_OVERDUE,
	FIRST_LIST_STORED,
};

/* Records the outcome of a request, and informs the other replicas. */
void first_list_advance(const struct apim *m, enum first_list progress);

/* Returns FIRST_LIST_STORED if there is no portal. */
enum first_list first_list_progress(const struct apim *m);

/* Returns whether the pod must not get calls. */
bool first_list_is_awaited(const struct apim *m);

#endif
