#include "api-svc/expose/member_routes.h"

#include "api-svc/expose/ingress.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/http/members.h"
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

void member_routes_read(struct inputs *in)
{
	if (!in->api.shared_gateway)
		return;
	if (in->api.tls_secret && !ingress_is_wanted(in))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.tlsSecretName",
			"can be set for a member of a shared gateway only if it has an Ingress: move it to SharedGateway \"%s\", or remove spec.sharedGateway",
			in->api.shared_gateway);
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->is_wanted(in))
			kind_check(in, k);
}

static const struct json *members_of(const struct inputs *in, const char *gateway)
{
	return json_path(world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway), "status",
		"members", NULL);
}

static bool path_is_admitted(const struct inputs *in, const char *path)
{
	json_foreach (member, members_of(in, in->api.shared_gateway))
		json_foreach (admitted, json_get(member, "basePaths"))
			if (str_eq(json_get_str(member, "name"), in->name) &&
				str_eq(json_str(admitted), str_eq(path, "") ? "/" : path))
				return true;
	return false;
}

bool member_routes_are_admitted(const struct inputs *in)
{
	for (size_t i = 0; in->api.shared_gateway && i < in->scan.n_documents; i++)
		if (!path_is_admitted(in, in->scan.documents[i].base_path))
			return false;
	return true;
}

static bool route_reaches(const struct route *r, const struct json *member)
{
	json_foreach (taken, json_get(member, "basePaths"))
		for (size_t i = 0; i < r->n_paths; i++)
			if (base_paths_overlap(r->paths[i], json_str(taken)))
				return true;
	return false;
}

struct check member_route_check(const struct inputs *in, const char *gateway, const struct route *r)
{
	json_foreach (member, members_of(in, gateway))
		if (!str_eq(json_get_str(member, "name"), in->name) && route_reaches(r, member))
			return check_failed(in->arena, COND_EXPOSED, REASON_BASE_PATH_CONFLICT,
				PATIENCE_PRUNE,
				"%s %s would reach API \"%s\" in SharedGateway \"%s\"; give one of the APIs another base path",
				kind_info(r->kind)->kind, r->name, json_get_str(member, "name"),
				gateway);
	return CHECK_NONE;
}
