#include "api-svc/expose/member_routes.h"

#include "api-svc/expose/ingress.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/http/members.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static void kind_check(struct inputs *in, const struct route_kind *k)
{
	const struct serving_pods pods = serving_pods(in);
	const char *kind = kind_info(k->kind)->kind;

	if (!k->ends_tls(in))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"spec.sharedGateway: the %s passes TLS through, so it would reach all members; remove this "
			"field, or ask the operator's administrator to end TLS at the proxy",
			kind);
	else if (k->calls_http(in) && !pods.has_http_port)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"spec.sharedGateway: the %s calls the http port, which httpsOnly closes in shared pods; remove "
			"this field, or ask the operator's administrator to set the route's transport mode to https",
			kind);
	else if (k->kind == KIND_HTTP_ROUTE && !k->calls_http(in) && pods.has_users_certificate)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"spec.httpRoute: the Gateway cannot verify the pods of SharedGateway \"%s\", because they have "
			"a certificate from tlsSecretName or a mount; remove that certificate, or choose another SharedGateway",
			in->api.shared_gateway);
}

/* A route for any other host would lead its callers to other members. */
static void route_hosts_check(struct inputs *in, const struct route *r)
{
	const struct vec parts = routes_by_host(in->arena, r);
	const bool is_chosen_by_api = r->kind == KIND_INGRESS || r->kind == KIND_HTTP_ROUTE;
	const char *field =
		r->kind == KIND_INGRESS ? "spec.ingressHostname" : "spec.httpRoute.hostnames";

	vec_foreach (const struct route *, part, &parts) {
		const char *host = str_empty(part->host) ? "*" : part->host;

		if (host_is_wildcard(host) || !vec_has_str(&in->api.hosts, host))
			inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
				"spec.hosts: the API's %s would be for %s, which is not one of its exact hosts; %s",
				kind_info(r->kind)->kind, host,
				is_chosen_by_api
					? arena_printf(in->arena, "name one of them in %s", field)
					: "add that host, or remove spec.hosts");
	}
}

void member_routes_read(struct inputs *in)
{
	struct vec routes = { 0 };

	if (!in->api.shared_gateway)
		return;
	if (in->api.tls_secret && !ingress_is_wanted(in))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.tlsSecretName",
			"can be set for a member of a shared gateway only if it has an Ingress: move it to SharedGateway \"%s\", or remove spec.sharedGateway",
			in->api.shared_gateway);
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->is_wanted(in))
			kind_check(in, k);
	if (in->api.hosts.n > 0)
		routes_wanted(in, &routes);
	vec_foreach (const struct route *, r, &routes)
		route_hosts_check(in, r);
}

static const struct json *members_of(const struct inputs *in, const char *gateway)
{
	return json_path(world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway), "status",
		"members", NULL);
}

static const struct json *own_entry(const struct inputs *in, const char *gateway)
{
	json_foreach (member, members_of(in, gateway))
		if (str_eq(json_get_str(member, "name"), in->name))
			return member;
	return NULL;
}

static bool member_has_hosts(const struct json *member, const struct vec *hosts)
{
	vec_foreach (const char *, host, hosts)
		if (!json_has_str(json_get(member, "hosts"), host))
			return false;
	return true;
}

bool member_routes_are_admitted(const struct inputs *in)
{
	if (!in->api.shared_gateway)
		return true;
	const struct json *own = own_entry(in, in->api.shared_gateway);
	const struct vec hosts = routes_wanted_hosts(in);

	for (size_t i = 0; i < in->scan.n_documents; i++) {
		const char *path = in->scan.documents[i].base_path;

		if (!json_has_str(json_get(own, "basePaths"), str_eq(path, "") ? "/" : path))
			return false;
	}
	return json_len(json_get(own, "hosts")) == hosts.n && member_has_hosts(own, &hosts);
}

/* Returns whether the API holds a path of its route, and so does not pass these calls on to a
 * member above it. */
static bool path_is_held(const struct json *own, const char *path)
{
	json_foreach (held, json_get(own, "basePaths"))
		if (*path && base_path_contains(json_str(held), routes_resource_path(path)))
			return true;
	return false;
}

/* A route may lead to another member that is as public: to one below it, or to one that has
 * overlapping paths at other hosts. */
static bool route_exposes(
	struct arena *a, const struct route *r, const struct json *own, const struct json *member)
{
	const struct vec own_names = json_texts(a, json_get(own, "hostNames"));
	const struct vec names = json_texts(a, json_get(member, "hostNames"));
	const struct vec published = json_texts(a, json_get(member, "hosts"));
	struct vec hosts = { 0 };

	json_foreach (taken, json_get(member, "basePaths"))
		for (size_t i = 0; i < r->n_paths; i++) {
			if (!base_paths_overlap(r->paths[i], json_str(taken)))
				continue;
			if (!path_is_held(own, r->paths[i]))
				return true;
			if (base_path_contains(r->paths[i], json_str(taken)) ||
				!hosts_overlap(&own_names, &names))
				routes_list_hosts(a, r, &hosts);
		}
	vec_foreach (const char *, host, &hosts)
		if (!routes_cover(a, &published, &names, host))
			return true;
	return false;
}

struct check member_route_check(const struct inputs *in, const char *gateway, const struct route *r)
{
	const struct json *own = own_entry(in, gateway);

	json_foreach (member, members_of(in, gateway))
		if (member != own && route_exposes(in->arena, r, own, member))
			return check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
				PATIENCE_PRUNE,
				"%s %s would reach API \"%s\" in SharedGateway \"%s\"; publish both APIs alike, or give one of them another base path",
				kind_info(r->kind)->kind, r->name, json_get_str(member, "name"),
				gateway);
	return CHECK_NONE;
}
