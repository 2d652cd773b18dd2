#include "api-svc/workload/port80.h"

#include "api-svc/expose/service_port.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "api-svc/workload/target_endpoints.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

#define PATH "spec.service.redirectHTTP"
#define PORT_NAME "http-redirect"

enum {
	PUBLIC_PORT = 80,
};

static const char *balancer_remedy(const struct inputs *in)
{
	if (in->configured_mode != OPERATOR_DEFAULT)
		return "which only the default operatorMode provides; remove the field, and let the proxy in front redirect";
	if (in->api.http_route.is_set)
		return "which an API with spec.httpRoute does not get; remove one of the two fields";
	return "which spec.service.type removes; remove one of the two fields";
}

void port80_validate(struct inputs *in)
{
	struct findings *f = &in->findings;
	const struct conf *c = &in->conf;

	if (!in->api.redirects_http)
		return;
	if (!serving_pods_of(in, NULL).has_load_balancer)
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"needs the gateway's own load balancer, %s", balancer_remedy(in));
	if (service_port_of(in, NULL) == PUBLIC_PORT)
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"needs port 80, which is the Service's HTTPS port; set spec.service.port to 443");
	if (c->http_port == SETTING_REDIRECT_PORT || c->https_port == SETTING_REDIRECT_PORT ||
		targets_have_port(in, SETTING_REDIRECT_PORT))
		finding_add(f, FINDING_INVALID_FIELD, PATH,
			"needs port %d of the gateway's pods; choose another port for the sidecar, or for httpPort or httpsPort in ConfigMap apim-config",
			SETTING_REDIRECT_PORT);
}

void port80_fill(const struct inputs *in, struct pod *pod)
{
	if (!in->api.redirects_http)
		return;
	pod_add_variable(pod, "GATEWAY_REDIRECT_TO",
		arena_printf(in->arena, "%lld", (long long)service_port_of(in, NULL)));
	json_add(pod->ports,
		json_format(in->arena, "{'name':%s,'containerPort':%d,'protocol':'TCP'}", PORT_NAME,
			SETTING_REDIRECT_PORT));
}

/* The target is a name, so that pods without the listener get no connections during a rollout. */
void port80_add_to_service(const struct inputs *in, struct json *ports)
{
	if (in->api.redirects_http)
		json_add(ports, json_format(in->arena,
					"{'name':%s,'port':%d,'targetPort':%s,'protocol':'TCP'}",
					PORT_NAME, PUBLIC_PORT, PORT_NAME));
}
