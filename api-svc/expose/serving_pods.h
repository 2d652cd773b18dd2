/* The settings of the pods behind an API's route. For a member, they come from its SharedGateway.
 */
#ifndef API_SVC_EXPOSE_SERVING_PODS_H
#define API_SVC_EXPOSE_SERVING_PODS_H

struct inputs;
struct needs;

void serving_pods_need(const struct inputs *in, struct needs *n);

/* Returns `in` for an API with its own pods. For a member, returns a copy with the name, the fields
 * and the operator's mode of its SharedGateway. A missing SharedGateway has the default fields. */
const struct inputs *serving_pods(const struct inputs *in);

/* Does the same for any gateway of a moving API. NULL stands for its own pods. */
const struct inputs *serving_pods_of(const struct inputs *in, const char *gateway);

#endif
