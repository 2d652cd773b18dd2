#include "api-svc/expose/service_port.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool service_port_is_taken(const struct conf *c, int64_t port)
{
	return port == c->http_port || port == GATEWAY_METRICS_PORT;
}

/* The port can be invalid if a SharedGateway has never accepted a spec. */
int64_t service_port_of(const struct inputs *in, const char *gateway)
{
	const int64_t port = gateways_spec(in, gateway).service_port;

	return port > 0 && !service_port_is_taken(&in->conf, port) ? port : in->conf.https_port;
}

int64_t service_port_live(const struct inputs *in)
{
	json_foreach (port, json_path(inputs_own_child(in, KIND_SERVICE), "spec", "ports", NULL))
		if (str_eq(json_get_str(port, "name"), "https"))
			return json_get_int(port, "port", in->conf.https_port);
	return service_port_of(in, in->api.shared_gateway);
}

/* During a move, the Service is unchanged until the new gateway serves the API. */
int64_t service_port_in_use(const struct inputs *in)
{
	return str_eq(in->gateways.routed, in->api.shared_gateway)
		       ? service_port_of(in, in->api.shared_gateway)
		       : service_port_live(in);
}
