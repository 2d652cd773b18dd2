/* Builds the path and query that a backend receives. The gateway and `apictl explain` share this
 * code. */
#ifndef GATEWAY_CORE_FORWARD_H
#define GATEWAY_CORE_FORWARD_H

#include "gateway/core/verdict.h"

struct arena;
struct route;

/* Sets v->forward, v->is_base_path and v->strip_auth. v->operation must already be set. */
void verdict_set_forward(struct arena *a, const struct contract *c, const struct route *route,
	struct span query, struct verdict *v);

/* Returns the path and query for one of the backend's URLs. `backendPath` applies only here, so
 * that hooks and the cache find the caller's path in v->forward. */
struct span verdict_backend_target(
	struct arena *a, const struct verdict *v, const struct contract_target *t);

/* Returns whether the target gets the caller's Host. Without `preserveHost`, an application in the
 * cluster or on loopback does, unless the call's path changes. `is_service` says that DNS has found
 * the target's host among the cluster's Services. */
bool verdict_preserves_host(
	const struct verdict *v, const struct contract_target *t, bool is_service);

#endif
