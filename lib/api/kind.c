#include "lib/api/kind.h"

#include "lib/base/attr.h"
#include "lib/base/str.h"

static const struct kind_info kinds[KIND_COUNT] = {
	[KIND_NONE] = { "", "", "", NULL },
	[KIND_API] = { "API", "wso2.com/v1alpha1", "apis", "api" },
	[KIND_TARGET_ENDPOINT] = { "TargetEndpoint", "wso2.com/v1alpha1", "targetendpoints",
		"targetendpoint" },
	[KIND_SECURITY] = { "Security", "wso2.com/v1alpha1", "securities", "security" },
	[KIND_RATE_LIMITING] = { "RateLimiting", "wso2.com/v1alpha1", "ratelimitings",
		"ratelimiting" },
	[KIND_SHARED_GATEWAY] = { "SharedGateway", "wso2.com/v1alpha1", "sharedgateways",
		"sharedgateway" },
	[KIND_CONFIG_MAP] = { "ConfigMap", "v1", "configmaps", NULL },
	[KIND_SECRET] = { "Secret", "v1", "secrets", NULL },
	[KIND_SERVICE] = { "Service", "v1", "services", NULL },
	[KIND_DEPLOYMENT] = { "Deployment", "apps/v1", "deployments", NULL },
	[KIND_HPA] = { "HorizontalPodAutoscaler", "autoscaling/v2", "horizontalpodautoscalers",
		NULL },
	[KIND_PDB] = { "PodDisruptionBudget", "policy/v1", "poddisruptionbudgets", NULL },
	[KIND_JOB] = { "Job", "batch/v1", "jobs", NULL },
	[KIND_INGRESS] = { "Ingress", "networking.k8s.io/v1", "ingresses", NULL },
	[KIND_ROUTE] = { "Route", "route.openshift.io/v1", "routes", NULL },
	[KIND_VIRTUAL_SERVICE] = { "VirtualService", "networking.istio.io/v1", "virtualservices",
		NULL },
	[KIND_ISTIO_GATEWAY] = { "Gateway", "networking.istio.io/v1", "gateways", NULL },
	[KIND_REFERENCE_GRANT] = { "ReferenceGrant", "gateway.networking.k8s.io/v1beta1",
		"referencegrants", NULL },
	[KIND_KNATIVE_SERVICE] = { "KnativeService", "serving.knative.dev/v1", "services", NULL },
	[KIND_POD] = { "Pod", "v1", "pods", NULL },
	[KIND_EVENT] = { "Event", "v1", "events", NULL },
	[KIND_LEASE] = { "Lease", "coordination.k8s.io/v1", "leases", NULL },
	[KIND_PORTAL_API] = { "PortalAPI", "wso2.com/v1alpha1", "portalapis", NULL },
	[KIND_PORTAL_APPLICATION] = { "PortalApplication", "wso2.com/v1alpha1",
		"portalapplications", NULL },
	[KIND_EVENT_SUBSCRIBER] = { "EventSubscriber", "wso2.com/v1alpha1", "eventsubscribers",
		NULL },
	[KIND_NETWORK_POLICY] = { "NetworkPolicy", "networking.k8s.io/v1", "networkpolicies",
		NULL },
	[KIND_ROLE_BINDING] = { "RoleBinding", "rbac.authorization.k8s.io/v1", "rolebindings",
		NULL },
	[KIND_CLUSTER_ROLE] = { "ClusterRole", "rbac.authorization.k8s.io/v1", "clusterroles",
		NULL },
	[KIND_NAMESPACE] = { "Namespace", "v1", "namespaces", NULL },
	[KIND_GATEWAY] = { "KubernetesGateway", "gateway.networking.k8s.io/v1", "gateways", NULL },
	[KIND_HTTP_ROUTE] = { "HTTPRoute", "gateway.networking.k8s.io/v1", "httproutes", NULL },
	[KIND_BACKEND_TLS_POLICY] = { "BackendTLSPolicy", "gateway.networking.k8s.io/v1",
		"backendtlspolicies", NULL },
	[KIND_HEALTH_CHECK_POLICY] = { "HealthCheckPolicy", "networking.gke.io/v1",
		"healthcheckpolicies", NULL },
	[KIND_API_POLICY] = { "APIPolicy", "wso2.com/v1alpha1", "apipolicies", NULL },
	[KIND_ENDPOINT_SLICE] = { "EndpointSlice", "discovery.k8s.io/v1", "endpointslices", NULL },
	[KIND_READY_ENDPOINTS] = { "ReadyEndpoints", "", "", NULL },
};

static_assert(KIND_COUNT <= 64, "a set of kinds is a uint64_t");

const struct kind_info *kind_info(enum kind kind)
{
	return &kinds[kind < KIND_COUNT ? kind : KIND_NONE];
}

enum kind kind_by_name(const char *kind)
{
	for (enum kind k = KIND_API; k < KIND_COUNT; k++)
		if (str_eq(kinds[k].kind, kind))
			return k;
	return KIND_NONE;
}

enum kind kind_of_manifest(const char *api_version, const char *kind)
{
	if (str_eq(api_version, kinds[KIND_KNATIVE_SERVICE].api_version))
		return str_eq(kind, "Service") ? KIND_KNATIVE_SERVICE : KIND_NONE;
	if (str_eq(api_version, kinds[KIND_GATEWAY].api_version) && str_eq(kind, "Gateway"))
		return KIND_GATEWAY;
	return kind_by_name(kind);
}

const char *kind_in_manifests(enum kind kind)
{
	if (kind == KIND_GATEWAY)
		return "Gateway";
	return kind == KIND_KNATIVE_SERVICE ? "Service" : kind_info(kind)->kind;
}

bool kind_is_ours(enum kind kind)
{
	return kind >= KIND_API && kind <= KIND_SHARED_GATEWAY;
}

bool kind_is_cluster_scoped(enum kind kind)
{
	return kind == KIND_EVENT_SUBSCRIBER || kind == KIND_CLUSTER_ROLE ||
	       kind == KIND_NAMESPACE || kind == KIND_API_POLICY;
}
