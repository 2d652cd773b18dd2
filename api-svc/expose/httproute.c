#include "api-svc/expose/httproute.h"

#include <string.h>

#include "api-svc/expose/service_port.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/route_status.h"
#include "lib/plan/world.h"

enum {
	GATEWAY_POLL_S = 15,
	HTTP_PORT = 80,
	HTTPS_PORT = 443,
};

bool httproute_is_wanted(const struct inputs *in)
{
	return in->conf.mode == OPERATOR_GATEWAY || in->api.http_route.is_set;
}

bool httproute_calls_http(const struct inputs *in)
{
	return str_eq(in->conf.http_route.port, "http");
}

/* Returns the host that all APIs may use. If none is configured, they share routes without a
 * hostname. With allowedHosts, the result is then "" (no shared host), because such a route would
 * also get calls for the hosts of other namespaces. */
const char *httproute_common_host(const struct inputs *in)
{
	if (in->conf.http_route.host)
		return in->conf.http_route.host;
	return in->conf.allowed_hosts ? "" : HTTPROUTE_ANY_HOST;
}

const char *httproute_port(const struct json *object)
{
	return meta_annotation(object, ANNOTATION_PORT);
}

bool httproute_live_calls_https(const struct inputs *in)
{
	struct child recorded;

	return world_child(in->world, KIND_HTTP_ROUTE, in->name, &recorded) &&
	       str_eq(httproute_port(world_get(in->world, KIND_HTTP_ROUTE, in->ns, in->name)),
		       "https");
}

static struct ref gateway_ref(const struct inputs *in)
{
	const struct api_http_route *own = &in->api.http_route;

	if (own->gateway)
		return (struct ref){ KIND_GATEWAY, own->gateway_ns ? own->gateway_ns : in->ns,
			own->gateway };
	return route_gateway_ref(in, KIND_GATEWAY, in->conf.http_route.gateway);
}

/* Returns the listener's name. The configured default applies only to the configured Gateway. */
static const char *section_name(const struct inputs *in)
{
	const struct api_http_route *own = &in->api.http_route;

	return own->gateway || own->section ? own->section : in->conf.http_route.section;
}

static struct json *hostnames(const struct inputs *in)
{
	const char *host =
		in->api.ingress_hostname ? in->api.ingress_hostname : in->conf.http_route.host;
	struct json *list = json_array(in->arena);

	vec_foreach (const char *, own, &in->api.http_route.hostnames)
		json_add_str(in->arena, list, own);
	if (json_len(list) == 0 && host)
		json_add_str(in->arena, list, host);
	return json_len(list) > 0 ? list : NULL;
}

/* Builds the route's rule. Server-side apply compares its lists as a whole, so they include the
 * defaults that the API server would add. */
static struct json *rule_make(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const bool is_https = str_eq(in->conf.http_route.port, "https");
	struct json *matches = json_array(a);
	struct json *ret;

	for (size_t i = 0; i < n; i++)
		json_add(matches, json_format(a, "{'path':{'type':'PathPrefix','value':%s}}",
					  route_url_path(a, paths[i])));
	ret = json_format(a,
		"{'matches':%j,'backendRefs':[{'group':'','kind':'Service','name':%s,'port':%l,'weight':1}]}",
		matches, in->name, is_https ? service_port_in_use(in) : in->conf.http_port);
	if (in->conf.http_route.disables_timeout)
		json_set(a, ret, "timeouts", json_format(a, "{'request':'0s'}"));
	return ret;
}

static const char *first_host(const struct json *hosts)
{
	return json_len(hosts) > 0 ? json_str(json_first(hosts)) : HTTPROUTE_ANY_HOST;
}

struct route httproute_make(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const struct ref gateway = gateway_ref(in);
	const struct json *hosts = hostnames(in);
	const struct json *body = json_format(a,
		"{'apiVersion':'gateway.networking.k8s.io/v1','kind':'HTTPRoute',"
		"'metadata':{'name':%s,'labels':{'app':%s},'annotations':{'" ANNOTATION_PORT
		"':%s}},"
		"'spec':{'parentRefs':[{'group':'gateway.networking.k8s.io','kind':'Gateway',"
		"'name':%s,'namespace':%s,'sectionName':%s}],'hostnames':%j,'rules':[%j]}}",
		in->name, arena_printf(a, "%.63s", in->name), in->conf.http_route.port,
		gateway.name, gateway.ns, section_name(in), hosts, rule_make(in, paths, n));

	return (struct route){ KIND_HTTP_ROUTE, in->name, first_host(hosts), paths, n, body };
}

struct route httproute_read(struct arena *a, const struct json *object)
{
	const struct json *spec = json_get(object, "spec");
	const struct json *matches = json_get(json_first(json_get(spec, "rules")), "matches");
	const char **paths = arena_alloc(a, (json_len(matches) + 1) * sizeof(*paths));
	size_t n = 0;

	json_foreach (match, matches) {
		const char *path = json_str(json_path(match, "path", "value", NULL));

		paths[n++] = path ? percent_decode_string(a, path) : "/";
	}
	return (struct route){ KIND_HTTP_ROUTE, ref_of(object).name,
		first_host(json_get(spec, "hostnames")), paths, n, object };
}

/* ---- the Gateway ---- */

void httproute_need(const struct inputs *in, struct needs *n)
{
	const struct ref gateway = gateway_ref(in);

	if (!findings_fatal(&in->findings))
		need_child(n, gateway.kind, gateway.ns, gateway.name);
}

static const struct json *gateway_get(const struct inputs *in)
{
	const struct ref gateway = gateway_ref(in);

	return world_get(in->world, gateway.kind, gateway.ns, gateway.name);
}

const char *httproute_gateway_class(const struct inputs *in)
{
	return json_str(json_path(gateway_get(in), "spec", "gatewayClassName", NULL));
}

/* Returns whether the listener's hostname, which may be absent or a wildcard such as
 * "*.example.com", matches the host. */
static bool listener_serves(const struct json *listener, const char *host)
{
	const char *pattern = json_get_str(listener, "hostname");

	return !pattern || str_eq(host, HTTPROUTE_ANY_HOST) || str_eq(pattern, host) ||
	       (pattern[0] == '*' && str_ends(host, pattern + 1));
}

/* Finds a listener for the host, preferably with HTTPS. Returns NULL if none fits. */
static const struct json *listener_find(const struct inputs *in, const char *host)
{
	const char *section = section_name(in);
	const struct json *found = NULL;

	json_foreach (l, json_path(gateway_get(in), "spec", "listeners", NULL)) {
		if ((section && !str_eq(json_get_str(l, "name"), section)) ||
			!listener_serves(l, host))
			continue;
		if (str_eq(json_get_str(l, "protocol"), "HTTPS"))
			return l;
		if (!found && str_eq(json_get_str(l, "protocol"), "HTTP"))
			found = l;
	}
	return found;
}

const char *httproute_endpoint(const struct inputs *in, const struct route *r)
{
	const char *host = json_get_str(listener_find(in, r->host), "hostname");

	if (!str_eq(r->host, HTTPROUTE_ANY_HOST))
		return r->host;
	if (host && host[0] != '*')
		return host;
	return json_get_str(
		json_first(json_path(gateway_get(in), "status", "addresses", NULL)), "value");
}

const char *httproute_origin(const struct inputs *in, const struct route *r)
{
	const struct json *listener = listener_find(in, r->host);
	const bool is_plain = str_eq(json_get_str(listener, "protocol"), "HTTP");
	const int64_t default_port = is_plain ? HTTP_PORT : HTTPS_PORT;
	const int64_t port = json_get_int(listener, "port", default_port);
	const char *host = httproute_endpoint(in, r);

	if (!host)
		return NULL;
	/* A host with a colon is an IPv6 address, which needs brackets. */
	return arena_printf(in->arena, "%s://%s%s", is_plain ? "http" : "https",
		strchr(host, ':') ? arena_printf(in->arena, "[%s]", host) : host,
		port == default_port ? "" : arena_printf(in->arena, ":%lld", (long long)port));
}

/* ---- condition Exposed ---- */

struct check httproute_status_check(
	const struct inputs *in, struct ref ref, const struct json *live, const char *remedy)
{
	const struct json *c = route_status_condition(live);
	const char *message = json_get_str(c, "message");

	if (!c)
		return check_failed(in->arena, COND_EXPOSED, REASON_NOT_ADMITTED, PATIENCE_LATE,
			"no controller has accepted %s %s yet; %s", kind_info(ref.kind)->kind,
			ref.name, remedy);
	if (str_eq(json_get_str(c, "status"), "True"))
		return CHECK_NONE;
	return check_failed(in->arena, COND_EXPOSED, REASON_NOT_ADMITTED, PATIENCE_LATE,
		"the Gateway's controller refuses %s %s: %.100s%s%.500s; %s",
		kind_info(ref.kind)->kind, ref.name,
		json_get_str(c, "reason") ? json_get_str(c, "reason") : "no reason",
		str_empty(message) ? "" : ": ", message ? message : "", remedy);
}

/* Returns the route's parents and host names in a form that can be compared. */
static const char *attachment_text(struct arena *a, const struct json *route)
{
	const struct json *spec = json_get(route, "spec");

	return json_canonical(
		a, json_prune(json_format(a, "{'parentRefs':%j,'hostnames':%j}",
			   json_get(spec, "parentRefs"), json_get(spec, "hostnames"))));
}

/* Returns the existing route, or NULL if its parent or hosts are about to change, which outdates
 * its status. */
static const struct json *live_route(const struct inputs *in, const struct route *r)
{
	const struct json *live = world_get(in->world, r->kind, in->ns, r->name);

	if (!str_eq(attachment_text(in->arena, live), attachment_text(in->arena, r->body)))
		return NULL;
	return live;
}

struct check httproute_check(const struct inputs *in, const struct route *r, struct check policy)
{
	struct arena *a = in->arena;
	const struct ref gateway = gateway_ref(in);
	const char *origin = httproute_origin(in, r);
	struct check c;

	if (!gateway_get(in))
		return check_again(
			check_failed(a, COND_EXPOSED, REASON_GATEWAY_NOT_FOUND, PATIENCE_LATE,
				"Gateway \"%s\" not found in namespace \"%s\"; create it, or correct %s",
				gateway.name, gateway.ns,
				in->api.http_route.gateway
					? "spec.httpRoute.parentRef"
					: "gatewayName in ConfigMap gateway-configs"),
			GATEWAY_POLL_S);
	c = httproute_status_check(in, (struct ref){ r->kind, in->ns, r->name }, live_route(in, r),
		arena_printf(a,
			"check the listeners and their allowedRoutes: kubectl describe gateways.gateway.networking.k8s.io -n %s %s",
			gateway.ns, gateway.name));
	/* A check without a type found no problem. Report the route's problem first, and otherwise
	 * that of its BackendTLSPolicy. */
	if (!c.type)
		c = policy;
	if (c.type)
		return c;
	if (!origin)
		return check_again(
			check_failed(a, COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE,
				"Gateway %s/%s has no address yet; check its controller's load balancer",
				gateway.ns, gateway.name),
			GATEWAY_POLL_S);
	return check_ok(a, COND_EXPOSED, REASON_ADDRESS_ASSIGNED,
		"Gateway %s/%s serves HTTPRoute %s at %s", gateway.ns, gateway.name, r->name,
		origin);
}
