#include "api-svc/expose/virtual_service.h"

#include "api-svc/expose/service_port.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

bool virtual_service_is_wanted(const struct inputs *in)
{
	return in->conf.mode == OPERATOR_ISTIO;
}

bool virtual_service_calls_http(const struct inputs *in)
{
	return !in->conf.istio.tls;
}

bool virtual_service_ends_tls(const struct inputs *in)
{
	return !in->conf.istio.tls;
}

const char *virtual_service_common_host(const struct inputs *in)
{
	return in->conf.istio.host;
}

/* Names the gateway's Service. Istio resolves a short name in the VirtualService's namespace. */
static struct json *destination(const struct inputs *in, int64_t port)
{
	return json_format(
		in->arena, "[{'destination':{'host':%s,'port':{'number':%l}}}]", in->name, port);
}

/* Matches each base path exactly and with a slash. Istio compares prefixes by character, so
 * "/store" alone would also match "/storefront". */
static struct json *http_route(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	struct json *matches = json_array(a);
	struct json *route;

	for (size_t i = 0; i < n; i++) {
		if (str_eq(paths[i], "/")) {
			json_add(matches, json_format(a, "{'uri':{'prefix':'/'}}"));
			continue;
		}
		json_add(matches, json_format(a, "{'uri':{'exact':%s}}", paths[i]));
		json_add(matches,
			json_format(a, "{'uri':{'prefix':%s}}", arena_printf(a, "%s/", paths[i])));
	}
	route = json_format(
		a, "{'match':%j,'route':%j}", matches, destination(in, in->conf.http_port));
	json_set(a, route, "corsPolicy", json_dup(a, in->conf.istio.cors));
	return route;
}

struct route virtual_service_make(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const struct conf_istio *c = &in->conf.istio;
	const char *host = in->api.ingress_hostname ? in->api.ingress_hostname : c->host;
	struct json *body = json_format(a,
		"{'apiVersion':'networking.istio.io/v1','kind':'VirtualService',"
		"'metadata':{'name':%s,'labels':{'app':%s}},'spec':{'hosts':[%s],'gateways':[%s]}}",
		in->name, arena_printf(a, "%.63s", in->name), host, c->gateway);
	struct json *spec = json_sub(a, body, "spec");

	if (c->tls)
		json_set(a, spec, "tls",
			json_format(a, "[{'match':[{'port':%l,'sniHosts':[%s]}],'route':%j}]",
				c->tls_port, host, destination(in, service_port_in_use(in))));
	else
		json_set(a, spec, "http", json_format(a, "[%j]", http_route(in, paths, n)));
	return (struct route){ KIND_VIRTUAL_SERVICE, in->name, host,
		c->tls ? route_all_paths : paths, c->tls ? 1 : n, body };
}

const char *virtual_service_port(const struct json *object)
{
	return json_path(object, "spec", "tls", NULL) ? "https" : "http";
}

static struct ref istio_gateway(const struct inputs *in)
{
	return route_gateway_ref(in, KIND_ISTIO_GATEWAY, in->conf.istio.gateway);
}

void virtual_service_need(const struct inputs *in, struct needs *n)
{
	const struct ref gateway = istio_gateway(in);

	need_input(n, gateway.kind, gateway.ns, gateway.name);
}

struct check virtual_service_refs_check(const struct inputs *in, const struct route *r UNUSED)
{
	const struct ref gateway = istio_gateway(in);

	/* "mesh" is the name that Istio reserves for all sidecars. It is not a Gateway object. */
	if (!str_eq(gateway.name, "mesh") &&
		!world_get(in->world, gateway.kind, gateway.ns, gateway.name))
		return check_failed(in->arena, COND_EXPOSED, REASON_GATEWAY_NOT_FOUND,
			PATIENCE_LATE,
			"Istio's Gateway \"%s\" not found in namespace \"%s\"; create it, or correct gatewayName in "
			"ConfigMap istio-configs",
			gateway.name, gateway.ns);
	return CHECK_NONE;
}

struct check virtual_service_check(const struct inputs *in, const struct route *r)
{
	return check_ok(in->arena, COND_EXPOSED, REASON_APPLIED,
		"VirtualService %s routes traffic from Gateway %s for host %s", r->name,
		in->conf.istio.gateway, r->host);
}
