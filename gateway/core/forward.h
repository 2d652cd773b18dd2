/* The request target that a backend receives. The gateway and `apictl explain` both use it. */
#ifndef GATEWAY_CORE_FORWARD_H
#define GATEWAY_CORE_FORWARD_H

#include "gateway/core/verdict.h"

struct arena;
struct route;

/* Sets forward, is_base_path and strip_auth of a verdict that has an operation. */
void verdict_set_forward(struct arena *a, const struct contract *c, const struct route *route,
	struct span query, struct verdict *v);

/* Returns the path and query for one of the backend's URLs. */
struct span verdict_backend_target(
	struct arena *a, const struct verdict *v, const struct contract_target *t);

#endif
