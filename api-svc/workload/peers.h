/* What lets the pods of a gateway share its limits (gateway/core/replica/share.h): a name that has
 * all their addresses, and a key that only the gateways of the namespace have.
 *
 * Every gateway gets them, because a rollout has two pods. The Secret also has the login for the
 * stored quotas. The key is HMAC-SHA-256 of the namespace with the
 * installation's secret: nothing has to be remembered, and who reads one namespace's key learns
 * nothing about another's. Another secret rolls the pods. The name is that of the pods' common host
 * within a headless Service of the whole namespace. Secret and Service belong to no API and are
 * written by the first one that finds them missing or different; builder-svc removes them with the
 * last one.
 */
#ifndef API_SVC_WORKLOAD_PEERS_H
#define API_SVC_WORKLOAD_PEERS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;
struct pod;

/* Of all pods of a namespace that share a limit with others. */
#define LABEL_REPLICA "apim.wso2.com/replica"

void peers_need(const struct inputs *in, struct needs *n);

/* With an installation's secret that is none, nothing is shared: a finding of the configuration.
 * One that is not there yet comes by itself (security-svc/operator.h). */
void peers_validate(struct inputs *in);

/* What the pods are told. */
void peers_fill(const struct inputs *in, struct pod *pod);

/* As soon as an API is accepted, so that the next ones of the namespace find them. */
void peers_apply(struct plan *p, const struct inputs *in);

/* Pods that start together may get a cached DNS response that lacks the others. Call it only
 * once the rollout is complete. */
struct check peers_check(const struct inputs *in);

#endif
