/* The kinds of objects that the operator knows, and where the API server serves them. */
#ifndef LIB_API_KIND_H
#define LIB_API_KIND_H

#include <stdint.h>

enum kind {
	KIND_NONE,
	/* ours */
	KIND_API,
	KIND_TARGET_ENDPOINT,
	KIND_SECURITY,
	KIND_RATE_LIMITING,
	KIND_SHARED_GATEWAY,
	/* inputs and children */
	KIND_CONFIG_MAP,
	KIND_SECRET,
	KIND_SERVICE,
	KIND_DEPLOYMENT,
	KIND_HPA,
	KIND_PDB,
	KIND_JOB,
	KIND_INGRESS,
	KIND_ROUTE,	      /* of OpenShift */
	KIND_VIRTUAL_SERVICE, /* of Istio */
	KIND_ISTIO_GATEWAY,
	KIND_REFERENCE_GRANT, /* of the Gateway API */
	KIND_KNATIVE_SERVICE,
	KIND_POD,
	KIND_EVENT,
	KIND_LEASE,
	KIND_PORTAL_API,	 /* an API as the portal lists it */
	KIND_PORTAL_APPLICATION, /* of the portal: an application, its keys and subscriptions */
	KIND_EVENT_SUBSCRIBER,	 /* cluster-scoped: ref.ns is NULL */
	KIND_NETWORK_POLICY,
	KIND_ROLE_BINDING,
	KIND_CLUSTER_ROLE, /* cluster-scoped */
	KIND_NAMESPACE,	   /* cluster-scoped; a world files it under its own name */
	KIND_GATEWAY,	   /* this and the next two: of the Gateway API */
	KIND_HTTP_ROUTE,
	KIND_BACKEND_TLS_POLICY,
	KIND_HEALTH_CHECK_POLICY, /* of GKE */
	KIND_API_POLICY, /* cluster-scoped; as an input it is filed under the operator's namespace
			  */
	KIND_ENDPOINT_SLICE,  /* as an input: all slices of the Service with that name */
	KIND_READY_ENDPOINTS, /* only an input, and no kind of Kubernetes: see lib/plan/endpoints.h
			       */
	KIND_COUNT,
};

#define KIND_BIT(kind) (UINT64_C(1) << (kind))

/* Of an EndpointSlice. */
#define LABEL_SERVICE_NAME "kubernetes.io/service-name"

struct kind_info {
	const char *kind;	 /* as in manifests: "ConfigMap"; but see kind_in_manifests */
	const char *api_version; /* "v1", "apps/v1", "wso2.com/v1alpha1" */
	const char *plural;	 /* "configmaps" */
	const char *token;	 /* in bus subjects: cr.<token>.…; NULL if it has none */
};

/* Never NULL: KIND_NONE has empty strings. */
const struct kind_info *kind_info(enum kind kind);

/* KIND_NONE when unknown. */
enum kind kind_by_name(const char *kind); /* "ConfigMap" */

/* In manifests a KnativeService is a Service, and a KubernetesGateway a Gateway: of other groups.
 */
enum kind kind_of_manifest(const char *api_version, const char *kind);
const char *kind_in_manifests(enum kind kind);

/* Returns whether a service reconciles objects of this kind. */
bool kind_is_ours(enum kind kind);

/* A request for such objects ignores the namespace, as kubectl does. */
bool kind_is_cluster_scoped(enum kind kind);

#endif
