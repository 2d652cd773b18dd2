#include "api-svc/workload/balancer.h"

#include <string.h>

#include "api-svc/expose/service_port.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/api/name.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define CLASS_PATH "spec.service.loadBalancerClass"
#define RANGES_PATH "spec.service.loadBalancerSourceRanges"

static void range_validate(struct findings *f, const char *range)
{
	struct err err;

	if (!strchr(range, '/'))
		finding_add(f, FINDING_INVALID_FIELD, RANGES_PATH,
			"\"%.64s\" is not a CIDR range, expected one such as 10.0.0.0/8 or 192.0.2.1/32",
			range);
	else if (!source_range_check(range, &err))
		finding_add(f, FINDING_INVALID_FIELD, RANGES_PATH, "%s", err.msg);
}

static void type_and_port_validate(struct inputs *in)
{
	const struct api *api = &in->api;
	const bool wants_balancer = str_eq(api->service_type, "LoadBalancer");

	if (api->service_type && !wants_balancer && !spec_declines_balancer(api))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.service.type",
			"is \"%.32s\", expected ClusterIP or LoadBalancer", api->service_type);
	if (wants_balancer && in->conf.mode != OPERATOR_DEFAULT)
		finding_add(&in->findings, FINDING_UNUSED, "spec.service.type",
			"has no effect, because a gateway gets a load balancer only in the default operatorMode and without spec.httpRoute; remove it");
	if (service_port_is_taken(&in->conf, api->service_port))
		finding_add(&in->findings, FINDING_INVALID_FIELD, "spec.service.port",
			"is %lld, which is the gateway's port for plain HTTP or metrics; choose another, such as 443",
			(long long)api->service_port);
}

void balancer_validate(struct inputs *in)
{
	const struct api *api = &in->api;

	type_and_port_validate(in);
	if (api->balancer_class && !name_is_annotation(api->balancer_class))
		finding_add(&in->findings, FINDING_INVALID_FIELD, CLASS_PATH,
			"is \"%.100s\", expected a name such as service.k8s.aws/nlb",
			api->balancer_class);
	vec_foreach (const char *, range, &api->balancer_ranges)
		range_validate(&in->findings, range);
	if (serving_pods_of(in, NULL).has_load_balancer)
		return;
	if (api->balancer_class)
		finding_add(&in->findings, FINDING_UNUSED, CLASS_PATH,
			"has no effect, because this gateway has no load balancer of its own; remove it");
	if (api->balancer_ranges.n > 0)
		finding_add(&in->findings, FINDING_UNUSED, RANGES_PATH,
			"has no effect, because this gateway has no load balancer of its own; use spec.sourceRanges");
}

void balancer_fill(const struct inputs *in, struct json *spec)
{
	json_set_str(in->arena, spec, "loadBalancerClass", in->api.balancer_class);
	if (in->api.balancer_ranges.n > 0)
		json_set(in->arena, spec, "loadBalancerSourceRanges",
			json_of_texts(in->arena, &in->api.balancer_ranges));
}
