#include "cli/manifests/diff/address.h"

#include "api-svc/expose/service_port.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/hosts.h"
#include "compiler/openapi/model.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

#define CODE "AddressChanged"

static const char *gateway_text(struct arena *a, const struct version *v)
{
	return v->shared_gateway ? arena_printf(a, "SharedGateway \"%s\"", v->shared_gateway)
				 : "its own pods";
}

/* Returns a place that names the API, because a file gets only one diagnostic for each code and
 * place. */
static struct place api_place(struct arena *a, const struct version *v, const char *part)
{
	return (struct place){ .path = arena_printf(a, "API %s, %s", v->ref.name, part) };
}

/* Returns the field that causes a change: the API's own, unless a SharedGateway decides. */
static struct place cause_of(
	struct arena *a, const struct version *old, const struct version *fresh, const char *field)
{
	const bool is_member = old->shared_gateway || fresh->shared_gateway;

	return api_place(a, fresh,
		arena_printf(a, is_member ? "spec.sharedGateway, its %s" : "spec.%s", field));
}

/* Returns whether the files have the object that sets the port and the type. */
static bool gateway_is_known(const struct version *v)
{
	const struct ref ref = { KIND_SHARED_GATEWAY, v->resolved->ns, v->shared_gateway };

	return !v->shared_gateway || cluster_get(v->cluster, ref);
}

static void ports_compare(struct reader *r, const struct version *old, const struct version *fresh)
{
	const long long before = service_port_of(old->resolved, old->shared_gateway);
	const long long after = service_port_of(fresh->resolved, fresh->shared_gateway);

	if (before != after)
		reader_warn(r, CODE, cause_of(r->a, old, fresh, "service.port"),
			"the port of Service \"%s\" changes from %lld to %lld, so calls to port %lld will fail; change the URLs of its callers at the same time, or set service.port: %lld%s",
			fresh->ref.name, before, after, before, before,
			fresh->shared_gateway
				? arena_printf(r->a, " in %s", gateway_text(r->a, fresh))
				: "");
	if (gateways_spec(old->resolved, old->shared_gateway).redirects_http &&
		!gateways_spec(fresh->resolved, fresh->shared_gateway).redirects_http)
		reader_warn(r, CODE, cause_of(r->a, old, fresh, "service.redirectHTTP"),
			"port 80 closes, so calls to http:// URLs and HTTP-01 challenges will fail; to keep it, set service.redirectHTTP: true");
}

static bool service_is_balanced(const struct version *v)
{
	return !v->shared_gateway && serving_pods(v->resolved).has_load_balancer;
}

static void types_compare(struct reader *r, const struct version *old, const struct version *fresh)
{
	const struct place place = cause_of(r->a, old, fresh, "service.type");
	/* A member that stays is reached through the load balancer of its SharedGateway. */
	const bool stays = str_eq(old->shared_gateway, fresh->shared_gateway);
	const char *name = stays && fresh->shared_gateway ? fresh->shared_gateway : fresh->ref.name;
	const bool before =
		stays ? serving_pods(old->resolved).has_load_balancer : service_is_balanced(old);
	const bool after = stays ? serving_pods(fresh->resolved).has_load_balancer
				 : service_is_balanced(fresh);

	if (before && !after)
		reader_warn(r, CODE, place,
			"the type of Service \"%s\" changes from LoadBalancer to ClusterIP, so calls to its load balancer will fail; first move its callers to an Ingress or HTTPRoute",
			name);
	else if (after && !before)
		reader_warn(r, CODE, place,
			"the type of Service \"%s\" changes from ClusterIP to LoadBalancer, so it gets an address outside of the cluster; to prevent that, set service.type: ClusterIP",
			name);
}

/* Returns NULL if the API has its own pods. */
static const struct host_table *table_of(const struct version *v, const struct vec *assumed)
{
	return v->shared_gateway ? hosts_table(v->resolved, assumed) : NULL;
}

/* Returns what happens to calls to a host. For a wildcard, it asks for a name that no list can
 * have. */
static struct host_selection host_select(
	struct arena *a, const struct host_table *t, const char *host)
{
	if (!t)
		return (struct host_selection){ 0 };
	if (host_is_wildcard(host))
		host = arena_printf(a, "_%s", host + 1);
	return hosts_select(a, t, host);
}

static bool host_is_served(struct arena *a, const struct host_table *t, const char *host)
{
	return host_select(a, t, host).member != NULL;
}

/* Returns whether calls to a host reach the API, either directly or after a redirect. */
static bool host_leads_to_api(struct arena *a, const struct host_table *t, const char *host)
{
	const char *target = host_select(a, t, host).redirect_to;

	return host_is_served(a, t, target ? target : host);
}

static void redirects_compare(
	struct reader *r, const struct version *old, const struct version *fresh)
{
	if (!old->shared_gateway || old->resolved->api.hosts.n == 0)
		return;
	const struct vec listed = gateways_spec(old->resolved, old->shared_gateway).listed_hosts;
	const struct host_table *was = table_of(old, &old->resolved->api.hosts);
	const struct host_table *now = table_of(fresh, &fresh->resolved->api.hosts);

	vec_foreach (const struct host *, host, &listed)
		if (host->redirect_to && host_leads_to_api(r->a, was, host->name) &&
			!host_leads_to_api(r->a, now, host->name))
			reader_refuse(r, "HostRemoved",
				api_place(r->a, fresh, arena_printf(r->a, "host %s", host->name)),
				"the host no longer redirects to the API; keep its redirect to %s in the SharedGateway until its callers have moved",
				host->redirect_to);
}

static void hosts_compare(struct reader *r, const struct version *old, const struct version *fresh)
{
	const struct vec *before = &old->resolved->api.hosts, *after = &fresh->resolved->api.hosts;
	struct vec both = { 0 };

	vec_foreach (char *, host, before)
		vec_add(r->a, &both, host);
	vec_foreach (char *, host, after)
		vec_add(r->a, &both, host);
	const struct host_table *was = table_of(old, &both), *now = table_of(fresh, &both);

	vec_foreach (const char *, host, before)
		if (host_is_served(r->a, was, host) && !host_is_served(r->a, now, host))
			reader_refuse(r, "HostRemoved",
				api_place(r->a, fresh, arena_printf(r->a, "host %s", host)),
				"the API is no longer served at %s; keep that host in the API and in its SharedGateway until its callers have moved",
				host);
	if (before->n == 0 && after->n > 0)
		reader_warn(r, CODE, api_place(r->a, fresh, "spec.hosts"),
			"the API is now served only at its hosts and at its Service's names, so calls to any other name or to an IP address get 404; add every name that its callers use");
}

void address_compare(struct arena *a, const struct version *old, const struct version *fresh,
	struct toolkit_diagnostics *ret)
{
	struct reader r = { .a = a, .diagnostics = ret, .document = fresh->file };

	if (!old->ref.name || !fresh->ref.name)
		return;
	const bool moves = !str_eq(old->shared_gateway, fresh->shared_gateway);
	const bool are_known = gateway_is_known(old) && gateway_is_known(fresh);

	hosts_compare(&r, old, fresh);
	if (are_known)
		redirects_compare(&r, old, fresh);
	if (moves && !(old->has_route && fresh->has_route))
		reader_warn(&r, CODE, api_place(a, fresh, "spec.sharedGateway"),
			"the API moves from %s to %s, so calls to its present load balancer will fail; first move its callers to an Ingress or HTTPRoute, whose host a move keeps",
			gateway_text(a, old), gateway_text(a, fresh));
	else if (moves || are_known)
		types_compare(&r, old, fresh);
	if (are_known)
		ports_compare(&r, old, fresh);
	else if (moves)
		vec_add(a, &ret->notes,
			arena_printf(a,
				"note: API %s: a move can change the port of its Service; to compare the ports, add %s to the files",
				fresh->ref.name,
				gateway_text(a, gateway_is_known(old) ? fresh : old)));
}
