/* Gives the operator's current runtime to the pods of an invalid API or SharedGateway, so that a
 * bad edit cannot hold back a security fix.
 *
 * Nothing can be built or derived from the object, so the live pod template is kept. An API's
 * running image becomes a pinned image, and its new pods mount the same stage as the old ones.
 */
#ifndef API_SVC_ROLLOUT_RUNTIME_UPDATE_H
#define API_SVC_ROLLOUT_RUNTIME_UPDATE_H

struct inputs;
struct plan;

/* Applies the Deployment if the inputs are invalid, and it has another runtime. */
void runtime_update_apply(struct plan *p, const struct inputs *in);

#endif
