#include "api-svc/expose/serving_pods.h"

#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/routes.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"

/* The SharedGateway is not a dependency, because each update of its status would then reconcile all
 * members. An edit of its spec reaches them through its Secret <name>.state. */
void serving_pods_need(const struct inputs *in, struct needs *n)
{
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->api.shared_gateway);
	need_child(n, KIND_SHARED_GATEWAY, in->ns, in->gateways.routed);
	vec_foreach (const char *, former, &in->gateways.shared)
		need_child(n, KIND_SHARED_GATEWAY, in->ns, former);
}

bool spec_declines_balancer(const struct api *spec)
{
	return str_eq(spec->service_type, "ClusterIP");
}

/* In the default mode, a gateway without a load balancer is reached through a proxy if it has an
 * Ingress. Shared pods assume that, so that no member can change what the others trust. */
static int64_t proxies_configured(
	const struct conf *c, enum operator_mode mode, const struct api *spec, bool is_shared)
{
	if (c->trusted_proxies < 0 && spec_declines_balancer(spec) &&
		(is_shared || spec->ingress_hostname))
		return 1;
	return routes_trusted_proxies(c, mode);
}

int64_t serving_pods_configured_proxies(const struct inputs *in)
{
	return proxies_configured(&in->conf, in->conf.mode, &in->api, in->is_shared_gateway);
}

/* A value that only Kubernetes can expand, such as "$(NAME)", counts as one proxy. */
static unsigned int proxies_trusted(const struct api *spec, int64_t configured)
{
	struct err ignored;
	unsigned int n;

	vec_foreach (const struct api_env *, e, &spec->env)
		if (str_eq(e->name, PROXIES_VARIABLE))
			return setting_read_number(e->name, e->value, &n, &ignored) ? n : 1;
	return (unsigned int)configured;
}

struct serving_pods serving_pods_of(const struct inputs *in, const char *gateway)
{
	const struct api spec = gateways_spec(in, gateway);
	/* A member's spec.httpRoute does not change the mode of shared pods. */
	const enum operator_mode mode = gateway ? in->configured_mode : in->conf.mode;
	const unsigned int proxies = proxies_trusted(&spec,
		proxies_configured(&in->conf, mode, &spec, gateway || in->is_shared_gateway));
	const bool has_default_proxies =
		in->conf.trusted_proxies < 0 && !api_sets_variable(&spec, PROXIES_VARIABLE);

	return (struct serving_pods){
		.has_load_balancer = mode == OPERATOR_DEFAULT && !spec_declines_balancer(&spec),
		.has_http_port =
			gateway ? routes_mode_allows_http(in, mode) : routes_allow_http(in),
		.has_users_certificate = backend_tls_is_replaced(&in->conf, mode, &spec),
		.trusts_proxy = proxies > 0,
		.trusted_proxies = proxies,
		.has_default_proxies = has_default_proxies,
		.checks_peer = mode == OPERATOR_CLUSTER_IP && has_default_proxies &&
			       !spec.http_route.is_set,
	};
}

struct serving_pods serving_pods(const struct inputs *in)
{
	return serving_pods_of(in, in->api.shared_gateway);
}
