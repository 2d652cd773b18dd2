#include "api-svc/expose/route_kinds.h"

#include "api-svc/expose/alb.h"
#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/httproute.h"
#include "api-svc/expose/ingress.h"
#include "api-svc/expose/openshift_route.h"
#include "api-svc/expose/virtual_service.h"
#include "api-svc/inputs/inputs.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

bool route_kind_is_served(const struct inputs *in, const struct route *r)
{
	const struct object *o = world_find(in->world, r->kind, in->ns, r->name);

	return o && !o->no_kind;
}

static struct check mode_served_check(const struct inputs *in, const struct route *r)
{
	const struct kind_info *info = kind_info(r->kind);

	if (route_kind_is_served(in, r))
		return CHECK_NONE;
	return check_failed(in->arena, COND_EXPOSED, REASON_KIND_NOT_SERVED, PATIENCE_NONE,
		"the cluster does not serve %s of %s, which operatorMode %s of ConfigMap controller-config needs; "
		"install it or choose another mode",
		info->kind, info->api_version, operator_mode_name(in->conf.mode));
}

static struct check gateway_api_served_check(const struct inputs *in, const struct route *r)
{
	const bool has_routes = route_kind_is_served(in, r);
	const struct kind_info *info = kind_info(has_routes ? KIND_BACKEND_TLS_POLICY : r->kind);

	if (has_routes && !backend_tls_is_unserved(in))
		return CHECK_NONE;
	return check_failed(in->arena, COND_EXPOSED, REASON_KIND_NOT_SERVED, PATIENCE_NONE,
		"the cluster does not serve %s of %s; install Gateway API 1.4 or later%s",
		info->kind, info->api_version,
		has_routes ? ", or set transportMode to http in ConfigMap gateway-configs" : "");
}

static bool gateway_api_ends_tls(const struct inputs *in UNUSED)
{
	return true;
}

static struct check gateway_api_check(const struct inputs *in, const struct route *r)
{
	return httproute_check(in, r, backend_tls_check(in));
}

const struct route_kind route_kinds[] = {
	{
		.kind = KIND_INGRESS,
		.mode = OPERATOR_INGRESS,
		.is_wanted = ingress_is_wanted,
		.calls_http = ingress_calls_http,
		.ends_tls = ingress_ends_tls,
		.common_host = ingress_common_host,
		.paths_share_object = alb_paths_share_ingress,
		.make = ingress_make,
		.read = route_read,
		.port = ingress_port,
		.served_check = mode_served_check,
		.need = ingress_need,
		.refs_check = ingress_refs_check,
		.check = ingress_check,
	},
	{
		.kind = KIND_ROUTE,
		.mode = OPERATOR_ROUTE,
		.has_one_path = true,
		.is_wanted = openshift_route_is_wanted,
		.calls_http = openshift_route_calls_http,
		.ends_tls = openshift_route_ends_tls,
		.common_host = openshift_route_common_host,
		.make = openshift_route_make,
		.read = route_read,
		.port = openshift_route_port,
		.served_check = mode_served_check,
		.check = openshift_route_check,
	},
	{
		.kind = KIND_VIRTUAL_SERVICE,
		.mode = OPERATOR_ISTIO,
		.is_wanted = virtual_service_is_wanted,
		.calls_http = virtual_service_calls_http,
		.ends_tls = virtual_service_ends_tls,
		.common_host = virtual_service_common_host,
		.make = virtual_service_make,
		.read = route_read,
		.port = virtual_service_port,
		.served_check = mode_served_check,
		.need = virtual_service_need,
		.refs_check = virtual_service_refs_check,
		.check = virtual_service_check,
	},
	{
		.kind = KIND_HTTP_ROUTE,
		.mode = OPERATOR_GATEWAY,
		.is_wanted = httproute_is_wanted,
		.calls_http = httproute_calls_http,
		.ends_tls = gateway_api_ends_tls,
		.common_host = httproute_common_host,
		.make = httproute_make,
		.read = httproute_read,
		.port = httproute_port,
		.served_check = gateway_api_served_check,
		.need = httproute_need,
		.check = gateway_api_check,
		.endpoint = httproute_endpoint,
	},
	{ .kind = KIND_NONE },
};

const struct route_kind *route_kind_find(enum kind kind)
{
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->kind == kind)
			return k;
	return NULL;
}
