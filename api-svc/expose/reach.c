#include "api-svc/expose/reach.h"

#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

/* Warns if requests through this kind of route cannot reach the document's operations. */
static void document_check(struct inputs *in, enum kind kind, const struct contract_api *api)
{
	const bool calls_http = route_kind_find(kind)->calls_http(in);
	const bool is_mutual = api->transport.client_cert == CLIENT_CERT_MANDATORY;
	const bool knows_scheme = serving_pods(in).trusts_proxy;
	const char *proxy = kind_info(kind)->kind;
	const char *place = arena_printf(in->arena, "base path %.200s/", api->base_path);

	if (calls_http ? is_mutual || (api->transport.only == TRANSPORT_HTTPS && !knows_scheme)
		       : api->transport.only == TRANSPORT_HTTP)
		finding_add(&in->findings, FINDING_ADJUSTED, place,
			"the %s calls the %s port, where this document is not served; change x-wso2-transports "
			"and x-wso2-mutual-ssl, or ask the operator's administrator for the other port",
			proxy, calls_http ? "http" : "https");
	else if (is_mutual && route_kind_find(kind)->ends_tls(in))
		finding_add(&in->findings, FINDING_ADJUSTED, place,
			"the %s ends TLS, so no client certificate reaches the gateway; remove x-wso2-mutual-ssl, "
			"or ask the operator's administrator to pass TLS through",
			proxy);
	else if (route_kind_find(kind)->ends_tls(in) &&
		 !str_eq(route_url_path(in->arena, api->base_path), api->base_path))
		finding_add(&in->findings, FINDING_ADJUSTED, place,
			"has characters that need percent-encoding, so the %s may not match it; choose another base path",
			proxy);
}

static const char *owner_of_pods(const struct inputs *in)
{
	return in->api.shared_gateway ? " of the SharedGateway" : "";
}

/* Returns how to make the gateway trust the proxy of its route. */
static const char *trust_remedy(const struct inputs *in)
{
	const struct serving_pods pods = serving_pods(in);

	if (pods.has_load_balancer && pods.has_default_proxies)
		return arena_printf(in->arena,
			"set spec.service.type%s to ClusterIP, which removes the load balancer and trusts the proxy",
			owner_of_pods(in));
	return "ask the operator's administrator to set trustedProxies in ConfigMap controller-config";
}

/* Returns how to keep callers from passing for a trusted proxy. */
static const char *forgery_remedy(const struct inputs *in, enum kind kind)
{
	if (kind != KIND_NONE)
		return arena_printf(in->arena,
			"set spec.service.type%s to ClusterIP, which removes the load balancer",
			owner_of_pods(in));
	return arena_printf(in->arena,
		"set " PROXIES_VARIABLE " to 0 in spec.environmentVariables%s%s", owner_of_pods(in),
		serving_pods(in).has_load_balancer
			? ", or spec.service.type to ClusterIP if a proxy in the cluster forwards all calls"
			: "");
}

/* Warns of rate limits that depend on the client's address. Unless the gateway trusts the proxy,
 * all calls through the route appear to come from the proxy. */
static void limits_check(struct inputs *in, enum kind kind)
{
	if (serving_pods(in).trusts_proxy)
		return;
	for (enum policy_list list = 0; list < POLICY_LISTS; list++)
		vec_foreach (const struct policy *, limit, &in->policies->lists[list])
			if (limit->address_first || limit->per == POLICY_PER_ADDRESS)
				finding_add(&in->findings, FINDING_ADJUSTED,
					arena_printf(in->arena, "RateLimiting \"%s\"", limit->name),
					"its %s sees the proxy's address for calls through the %s; %s",
					limit->address_first ? "ipCondition" : "per.address",
					kind_info(kind)->kind, trust_remedy(in));
}

/* Returns a warning if the client address that the gateway sees may be wrong or forged, or else
 * NULL. `kind` is the route's kind, or KIND_NONE without a route.
 *
 * A ClusterIP Service without a route gets no warning if trusted proxies are configured explicitly,
 * because the user then runs their own proxy.
 */
static const char *client_address_warning(const struct inputs *in, enum kind kind)
{
	const struct serving_pods pods = serving_pods(in);

	if (kind != KIND_NONE && !route_kind_find(kind)->ends_tls(in))
		return arena_printf(in->arena,
			"the %s passes TLS through, so %s; ask the operator's administrator to end TLS there",
			kind_info(kind)->kind,
			pods.trusts_proxy ? "callers can forge their address in X-Forwarded-For"
					  : "the gateway sees the proxy's address");
	if (pods.checks_peer && kind == KIND_NONE)
		return NULL;
	if (pods.checks_peer)
		return arena_printf(in->arena,
			"the gateway also checks the proxy's address for calls through the %s; %s",
			kind_info(kind)->kind, trust_remedy(in));
	if (pods.trusts_proxy &&
		(pods.has_load_balancer || (kind == KIND_NONE && pods.has_default_proxies)))
		return arena_printf(in->arena,
			"callers reach the gateway's Service without a proxy, and can forge their address in "
			"X-Forwarded-For; %s",
			forgery_remedy(in, kind));
	if (!pods.trusts_proxy && kind != KIND_NONE)
		return arena_printf(in->arena,
			"the gateway sees the proxy's address for calls through the %s; %s",
			kind_info(kind)->kind, trust_remedy(in));
	if (pods.has_load_balancer && !in->conf.keep_client_address)
		return "the gateway may see a node's address instead of the caller's; ask the operator's "
		       "administrator to set preserveClientAddress in ConfigMap controller-config";
	return NULL;
}

/* Returns whether a SharedGateway sees the proxy's address where the API's own pods would see the
 * caller's. Those trust the proxy of an HTTPRoute in every mode. */
static bool gateway_hides_callers(const struct inputs *in, const char *gateway, enum kind kind)
{
	const bool own_pods_trust = kind == KIND_HTTP_ROUTE
					    ? in->conf.trusted_proxies != 0
					    : routes_trusted_proxies(&in->conf, in->conf.mode) > 0;

	return gateway && kind != KIND_NONE && own_pods_trust &&
	       !serving_pods_of(in, gateway).trusts_proxy;
}

static void ranges_check(struct inputs *in, enum kind kind, const struct contract *c)
{
	bool has_ranges = c->n_operation_ranges > 0;

	for (size_t i = 0; i < c->n_apis; i++)
		has_ranges = has_ranges || c->apis[i].source_ranges;
	if (!has_ranges)
		return;
	/* Sharing a gateway must not disable ranges that the API's own pods would enforce. */
	if (gateway_hides_callers(in, in->api.shared_gateway, kind))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"sourceRanges: the pods of SharedGateway \"%s\" trust no proxy, so they would check the proxy's "
			"address for calls through the %s; remove spec.sharedGateway, or use a SharedGateway that "
			"is reachable only through the proxy and trusts it, as with spec.service.type ClusterIP",
			in->api.shared_gateway, kind_info(kind)->kind);
	else if (client_address_warning(in, kind))
		finding_add(&in->findings, FINDING_ADJUSTED, "sourceRanges", "%s",
			client_address_warning(in, kind));
}

static enum kind wanted_kind(const struct inputs *in)
{
	struct vec routes = { 0 };

	routes_wanted(in, &routes);
	return routes.n > 0 ? ((const struct route *)routes.at[0])->kind : KIND_NONE;
}

void reach_check(struct inputs *in, const struct contract *c)
{
	const enum kind kind = wanted_kind(in);

	ranges_check(in, kind, c);
	if (kind == KIND_NONE)
		return;
	for (size_t i = 0; i < c->n_apis; i++)
		document_check(in, kind, &c->apis[i]);
	limits_check(in, kind);
}

/* Reads no documents, because a policy also reaches an API whose documents are broken. */
static bool policies_set_ranges(const struct inputs *in)
{
	const char *field = "sourceRanges";
	const struct api_policy *forced =
		policy_strongest(&in->api_policies, POLICY_OVERRIDES, field);
	const struct api_policy *offered =
		policy_strongest(&in->api_policies, POLICY_DEFAULTS, field);
	const struct json *ranges = NULL;

	if (forced)
		ranges = json_get(forced->overrides, field);
	else if (offered && !json_get(in->api.settings, field))
		ranges = json_get(offered->defaults, field);
	return json_first(json_get(ranges, "allow")) || json_first(json_get(ranges, "deny"));
}

struct check reach_withheld_check(const struct inputs *in, const char *type, enum kind kind)
{
	const char *gateway = in->gateways.routed;
	const bool has_passed_ranges_check =
		inputs_are_valid(in) && str_eq(gateway, in->api.shared_gateway);

	if (has_passed_ranges_check || !policies_set_ranges(in) ||
		!gateway_hides_callers(in, gateway, kind))
		return CHECK_NONE;
	return check_failed(in->arena, type, REASON_REF_NOT_PERMITTED, PATIENCE_LATE,
		"the %s is withheld, because SharedGateway \"%s\" would check the proxy's address against the "
		"sourceRanges of an APIPolicy; it returns when the API has moved to its own pods, or to a SharedGateway that trusts the proxy",
		kind_info(kind)->kind, gateway);
}

struct check reach_policy_check(const struct inputs *in)
{
	return reach_withheld_check(in, COND_POLICY_APPLIED, wanted_kind(in));
}
