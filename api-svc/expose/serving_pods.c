#include "api-svc/expose/serving_pods.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/plan/world.h"

/* The SharedGateway is not a dependency, because each update of its status would then reconcile all
 * members. An edit of its spec reaches them through its Secret <name>.state. */
void serving_pods_need(const struct inputs *in, struct needs *n)
{
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->api.shared_gateway);
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->gateways.routed);
}

const struct inputs *serving_pods_of(const struct inputs *in, const char *gateway)
{
	struct inputs *pods;

	if (!gateway)
		return in;
	pods = arena_alloc(in->arena, sizeof(*pods));
	*pods = *in;
	pods->name = gateway;
	pods->is_shared_gateway = true;
	pods->conf.mode = in->configured_mode;
	findings_init(&pods->findings, in->arena);
	shared_gateway_decode(in->arena,
		world_get(in->world, KIND_SHARED_GATEWAY, in->ns, pods->name), &pods->api,
		&pods->findings);
	return pods;
}

const struct inputs *serving_pods(const struct inputs *in)
{
	return serving_pods_of(in, in->api.shared_gateway);
}
