#include "api-svc/expose/serving_pods.h"

#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/routes.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"

/* The SharedGateway is not a dependency, because each update of its status would then reconcile all
 * members. An edit of its spec reaches them through its Secret <name>.state. */
void serving_pods_need(const struct inputs *in, struct needs *n)
{
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->api.shared_gateway);
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->gateways.routed);
}

static bool proxy_is_trusted(const struct conf *c, enum operator_mode mode, const struct api *spec)
{
	vec_foreach (const struct api_env *, e, &spec->env)
		if (str_eq(e->name, PROXIES_VARIABLE))
			return !str_eq(e->value, "0");
	return routes_trusted_proxies(c, mode) > 0;
}

struct api serving_pods_spec(const struct inputs *in, const char *gateway)
{
	struct findings ignored;
	struct api spec;

	if (!gateway)
		return in->api;
	findings_init(&ignored, in->arena);
	shared_gateway_decode(in->arena, world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway),
		&spec, &ignored);
	return spec;
}

struct serving_pods serving_pods_of(const struct inputs *in, const char *gateway)
{
	const struct api spec = serving_pods_spec(in, gateway);
	/* A member's spec.httpRoute does not change the mode of shared pods. */
	const enum operator_mode mode = gateway ? in->configured_mode : in->conf.mode;

	return (struct serving_pods){
		.has_load_balancer = mode == OPERATOR_DEFAULT,
		.has_http_port =
			gateway ? routes_mode_allows_http(in, mode) : routes_allow_http(in),
		.has_tls_secret = spec.tls_secret != NULL,
		.has_users_certificate = backend_tls_is_replaced(&in->conf, mode, &spec),
		.trusts_proxy = proxy_is_trusted(&in->conf, mode, &spec),
		.has_default_proxies =
			in->conf.trusted_proxies < 0 && !api_sets_variable(&spec, PROXIES_VARIABLE),
	};
}

struct serving_pods serving_pods(const struct inputs *in)
{
	return serving_pods_of(in, in->api.shared_gateway);
}
