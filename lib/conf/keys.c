#include "lib/conf/keys.h"

#include "lib/base/str.h"

#define CONTROLLER "controller-config"
#define APIM "apim-config"
#define REGISTRY "docker-registry-config"
#define HPA "hpa-configs"
#define KANIKO "kaniko-arguments"
#define INGRESS "ingress-configs"
#define ROUTE "route-configs"
#define ISTIO "istio-configs"
#define GATEWAY "gateway-configs"
#define MOUNTS "mgw-deployment-configs"
#define ANALYTICS "analytics-config"

#define AT(member) offsetof(struct conf, member)
#define IGNORED(object, key, shipped)                                                              \
	{                                                                                          \
		object, key, CONF_IGNORED, 0, 0, 0, shipped, NULL                                  \
	}
#define READ(object, key, meaning)                                                                 \
	{                                                                                          \
		object, key, CONF_READ, 0, 0, 0, NULL, meaning                                     \
	}
#define PLAIN(object, key, type, member, meaning)                                                  \
	{                                                                                          \
		object, key, type, AT(member), 0, 0, NULL, meaning                                 \
	}
#define RANGE(object, key, member, min, max, meaning)                                              \
	{                                                                                          \
		object, key, CONF_INT, AT(member), min, max, NULL, meaning                         \
	}

enum {
	MAX_SECONDS = 3600,
	MAX_REPLICAS = 10000,
	MAX_PORT = 65535,
	FIRST_PORT = 1024, /* gateways do not run as root */
	MAX_CACHE = 1000000,
	MAX_KEY_SECONDS = 10 * 366 * 24 * 3600,
	/* as gateway/core/contract/script.h has them */
	MAX_HOOK_MS = 50,
	MIN_HOOK_KILOBYTES = 64,
	MAX_HOOK_KILOBYTES = 16 * 1024,
	MAX_CACHE_MS = 24 * 3600 * 1000,
	/* as gateway/core/auth/backend_jwt.h has them */
	MIN_JWT_MS = 10 * 1000,
	MAX_JWT_MS = 24 * 3600 * 1000,
};

/* clang-format off */
const struct conf_key conf_keys[] = {
	PLAIN(CONTROLLER, "mgwToolkitImg", CONF_IMAGE, toolkit_image,
		"The image that compiles the documents during a build. Defaults to the image of "
		"the operator's release."),
	PLAIN(CONTROLLER, "mgwRuntimeImg", CONF_IMAGE, runtime_image,
		"The base image of every gateway. Defaults to the image of the operator's "
		"release."),
	PLAIN(CONTROLLER, "builder", CONF_BUILDER, builder,
		"How images are built. A new installation sets this key. Without the key, the "
		"builder is `append` if buildNamespace is set, and `kaniko` if not."),
	PLAIN(CONTROLLER, "kanikoImg", CONF_IMAGE, kaniko_image,
		"An alternative Kaniko image. Applies only if buildNamespace is not set."),
	PLAIN(CONTROLLER, "buildRequestCPU", CONF_QUANTITY, build_resources.request_cpu,
		"The CPU request of each build container. Defaults to 100m for the whole pod."),
	PLAIN(CONTROLLER, "buildRequestMemory", CONF_QUANTITY, build_resources.request_memory,
		"The memory request of each build container. Defaults to 128Mi for the whole pod."),
	PLAIN(CONTROLLER, "buildLimitCPU", CONF_QUANTITY, build_resources.limit_cpu,
		"The CPU limit of each build container. Defaults to 2."),
	PLAIN(CONTROLLER, "buildLimitMemory", CONF_QUANTITY, build_resources.limit_memory,
		"The memory limit of each build container. Defaults to 1Gi."),
	PLAIN(CONTROLLER, "buildServiceAccount", CONF_NAME, build_service_account,
		"The ServiceAccount that builds run as, for use with a cloud's workload identity."),
	PLAIN(CONTROLLER, "buildNamespace", CONF_NAME, build_namespace,
		"The namespace for all builds. If unset, each build runs in its API's namespace."),
	PLAIN(CONTROLLER, "clusterAssignsUserIds", CONF_BOOL, cluster_user_ids,
		"Omits user IDs from pods, as OpenShift requires."),
	READ(CONTROLLER, "dockerRegistry",
		"Where gateway images are pushed. The chart sets it from registry.address."),
	READ(CONTROLLER, "registryHostOnNodes",
		"Maps the registry host that pods use to the host that nodes use, as in "
		"`kind-registry:5000=localhost:5001`. The chart sets it from registry.nodeAddress."),
	PLAIN(CONTROLLER, "allowLoopbackRegistry", CONF_BOOL, registry.allows_loopback,
		"Accepts localhost as the registry, for an operator that runs outside pods."),
	RANGE(CONTROLLER, "trustedProxies", trusted_proxies, 0, 16,
		"The number of proxies in front of a gateway that append to X-Forwarded-For. "
		"Defaults to 0 if operatorMode is `default`, and to 1 otherwise or if a gateway is reachable only through its route. "
		"Until it is set in the mode `clusterIP`, the connection's address must pass sourceRanges, too."),
	RANGE(CONTROLLER, "hpaMaxReplicas", max_replicas, 1, MAX_REPLICAS,
		"The maximum number of pods per gateway, even if an API requests more."),
	RANGE(CONTROLLER, "hpaTargetAverageUtilizationCPU", cpu_percent, 1, 1000,
		"The default target of autoscalers, in percent of the CPU request."),
	RANGE(CONTROLLER, "hpaTargetMillicores", target_millicores, 1, 100000,
		"The CPU usage at which a gateway with the default CPU request is scaled up."),
	RANGE(CONTROLLER, "hpaScaleUpStabilizationSeconds", scale_up_window_s, 0, MAX_SECONDS,
		"How long high load must last before pods are added. Set it to 0 to manage the "
		"autoscalers' spec.behavior yourself."),
	PLAIN(CONTROLLER, "resourceRequestCPU", CONF_QUANTITY, gateway.request_cpu,
		"The CPU request of a gateway."),
	PLAIN(CONTROLLER, "resourceRequestMemory", CONF_QUANTITY, gateway.request_memory,
		"The memory request of a gateway."),
	PLAIN(CONTROLLER, "resourceLimitCPU", CONF_QUANTITY, gateway.limit_cpu,
		"The CPU limit of a gateway."),
	PLAIN(CONTROLLER, "resourceLimitMemory", CONF_QUANTITY, gateway.limit_memory,
		"The memory limit of a gateway."),
	PLAIN(CONTROLLER, "resourceMaxCPU", CONF_QUANTITY, max_cpu,
		"The maximum CPU that an API may request. Defaults to resourceLimitCPU."),
	PLAIN(CONTROLLER, "resourceMaxMemory", CONF_QUANTITY, max_memory,
		"The maximum memory that an API may request. Defaults to resourceLimitMemory."),
	READ(CONTROLLER, "toleratedTaints", "A list of the taints that APIs may tolerate, or `*`."),
	READ(CONTROLLER, "inheritedLabels",
		"A list of label keys. The objects and pods that the operator generates inherit "
		"these labels from their owner. Do not list keys that a NetworkPolicy trusts."),
	READ(CONTROLLER, "gatewayPod", "Defaults for gateway pods, in YAML."),
	READ(CONTROLLER, "buildPod", "Defaults for build pods, in YAML."),
	READ(CONTROLLER, "serviceAnnotations",
		"Annotations for each gateway's Service, one per line."),
	PLAIN(CONTROLLER, "resourceRequestCPUTarget", CONF_QUANTITY, backend.request_cpu,
		"The CPU request of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceRequestMemoryTarget", CONF_QUANTITY, backend.request_memory,
		"The memory request of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceLimitCPUTarget", CONF_QUANTITY, backend.limit_cpu,
		"The CPU limit of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceLimitMemoryTarget", CONF_QUANTITY, backend.limit_memory,
		"The memory limit of a TargetEndpoint."),
	RANGE(CONTROLLER, "readinessProbeInitialDelaySeconds", readiness.delay_s, 0, MAX_SECONDS,
		"Seconds before a gateway's first readiness probe."),
	RANGE(CONTROLLER, "readinessProbePeriodSeconds", readiness.period_s, 1, MAX_SECONDS,
		"Seconds between a gateway's readiness probes."),
	RANGE(CONTROLLER, "livenessProbeInitialDelaySeconds", liveness.delay_s, 0, MAX_SECONDS,
		"Seconds before a gateway's first liveness probe."),
	RANGE(CONTROLLER, "livenessProbePeriodSeconds", liveness.period_s, 1, MAX_SECONDS,
		"Seconds between a gateway's liveness probes."),
	READ(CONTROLLER, "generatekubernbetesartifactsformgw",
		"Whether gateways are deployed. With any value other than true (the default), the "
		"operator only builds their images."),
	PLAIN(CONTROLLER, "operatorMode", CONF_MODE, mode,
		"How APIs are exposed. In `default` mode, each API gets a load balancer."),
	PLAIN(CONTROLLER, "observabilityEnabled", CONF_BOOL, observability,
		"Adds the metrics port to each gateway's Service, even if the Service is public."),
	READ(CONTROLLER, "sharedEndpointNamespaces",
		"A list of namespaces whose TargetEndpoints every API may name, or `*`."),
	PLAIN(CONTROLLER, "imagePushSecretName", CONF_NAME, registry.secret,
		"The Secret with the credentials for pushing images. builder-svc needs permission "
		"to read it."),
	PLAIN(CONTROLLER, "imagePullSecretName", CONF_NAME, registry.pull_secret,
		"The Secret with pull-only credentials, used if buildNamespace is set. Defaults "
		"to docker-pull-secret."),
	READ(CONTROLLER, "imagesWithCredentials",
		"A list of trusted repositories. An image in spec.image receives Secrets only if "
		"it comes from one of them. An empty list trusts all repositories."),
	PLAIN(CONTROLLER, "tenantIsolation", CONF_BOOL, tenant_isolation,
		"Prevents API authors from using other tenants' Secrets, hosts and settings."),
	PLAIN(CONTROLLER, "trustSampleCertificate", CONF_BOOL, trust_sample,
		"Makes the default Security trust WSO2's sample certificate, which lets anyone "
		"sign valid tokens."),
	PLAIN(CONTROLLER, "preserveClientAddress", CONF_BOOL, keep_client_address,
		"Sets externalTrafficPolicy to Local on load balancers, so that gateways see the "
		"caller's address."),
	RANGE(CONTROLLER, "loadBalancerDelaySeconds", balancer_delay_s, 0, MAX_SECONDS,
		"How long a terminating pod keeps accepting connections. Allow more time than the load balancer needs to stop sending them. Defaults to 30 for a gateway with its own load balancer and preserveClientAddress, and to 4 otherwise."),
	READ(CONTROLLER, "allowedHosts", "The hosts that each namespace may use, in YAML."),
	READ(CONTROLLER, "allowedServiceAnnotations",
		"A list of the keys that tenantIsolation allows in spec.service.annotations. A "
		"trailing `*` matches any suffix. Do not list annotations that select an address."),
	READ(CONTROLLER, "allowedLoadBalancerClasses",
		"A list of the values that tenantIsolation allows in "
		"spec.service.loadBalancerClass. A trailing `*` matches any suffix."),
	PLAIN(CONTROLLER, "networkPolicies", CONF_BOOL, network_policies,
		"Creates a NetworkPolicy for each gateway."),
	READ(CONTROLLER, "chartConfigMaps",
		"The additional ConfigMaps that the chart manages. The chart sets this key."),

	PLAIN(APIM, "verifyHostname", CONF_BOOL, verify_hostname,
		"Requires a backend's certificate to match its host name."),
	PLAIN(APIM, "httpsOnly", CONF_BOOL, https_only,
		"Makes gateways and their routes accept requests only over TLS."),
	RANGE(APIM, "apiKeyMaxSeconds", api_key_max_s, 0, MAX_KEY_SECONDS,
		"The maximum lifetime of an API key that a gateway issues. 0 means no limit."),
	PLAIN(APIM, "logLevel", CONF_LEVEL, log_level,
		"The log level of gateways. Credentials are not logged at any level."),
	RANGE(APIM, "httpPort", http_port, FIRST_PORT, MAX_PORT,
		"The plain HTTP port of gateways."),
	RANGE(APIM, "httpsPort", https_port, FIRST_PORT, MAX_PORT, "The TLS port of gateways."),
	PLAIN(APIM, "jwtHeader", CONF_TEXT, jwt_header,
		"The header that carries the backend JWT (see enabledJwtGenerator)."),
	PLAIN(APIM, "rateLimitHeaders", CONF_BOOL, limit_headers,
		"Adds RateLimit-Limit, RateLimit-Remaining and RateLimit-Reset to responses."),
	RANGE(APIM, "hookMilliseconds", hook_ms, 1, MAX_HOOK_MS,
		"The CPU time limit for one run of a hook."),
	RANGE(APIM, "hookKilobytes", hook_kilobytes, MIN_HOOK_KILOBYTES, MAX_HOOK_KILOBYTES,
		"The memory limit for one run of a hook."),
	PLAIN(APIM, "jwtTokenCacheEnable", CONF_BOOL, token_cache,
		"Caches verified tokens in each worker."),
	RANGE(APIM, "jwtTokenCacheExpiryTime", token_cache_ms, 0, MAX_CACHE_MS,
		"Milliseconds for which a key manager's response is cached."),
	RANGE(APIM, "jwtTokenCacheCapacity", token_cache_entries, 0, MAX_CACHE,
		"The maximum number of tokens in each worker's cache."),
	IGNORED(APIM, "jwtTokenCacheEvictionFactor", "0.25"),
	IGNORED(APIM, "enabledGlobalTMEventPublishing", "false"),
	IGNORED(APIM, "throttleEndpoint", "wso2apim.wso2:9443"),
	IGNORED(APIM, "jmsConnectionProvider", "wso2apim.wso2:5672"),
	IGNORED(APIM, "enableRealtimeMessageRetrieval", "false"),
	PLAIN(APIM, "enableRequestValidation", CONF_BOOL, validate_requests,
		"Validates requests for APIs that do not set a validation mode."),
	PLAIN(APIM, "enableResponseValidation", CONF_BOOL, validate_responses,
		"Validates responses for APIs that do not set a validation mode."),
	IGNORED(APIM, "throttlingRecieverUrl", "wso2apim.wso2:9611"),
	IGNORED(APIM, "throttlingAuthUrl", "wso2apim.wso2:9711"),
	IGNORED(APIM, "enabledEventhub", "false"),
	PLAIN(APIM, "tracingEnabled", CONF_BOOL, tracing.enabled,
		"Gateways send spans to an OpenTelemetry collector."),
	READ(APIM, "tracingEndpoint",
		"The collector's URL for OTLP over HTTP, such as http://collector:4318."),
	READ(APIM, "tracingSampleRatio",
		"The fraction of calls to trace. A sampling decision in a call's traceparent "
		"header takes precedence. Defaults to 0.1."),
	PLAIN(APIM, "tracingJaegerHost", CONF_HOST, tracing.host,
		"The collector's host, used if tracingEndpoint is not set."),
	RANGE(APIM, "tracingJaegerPort", tracing.port, 1, MAX_PORT,
		"The collector's port. A Jaeger agent port is replaced with 4318."),
	PLAIN(APIM, "usageEvents", CONF_BOOL, usage, "Gateways publish usage events on the bus."),
	PLAIN(APIM, "portalUsage", CONF_BOOL, portal_usage,
		"Publishes usage events while the portal is installed, even if usageEvents is "
		"false."),
	RANGE(APIM, "usageSeconds", usage_seconds, 1, MAX_SECONDS, "Seconds between usage events."),
	IGNORED(APIM, "enabledAPIKeyIssuer", "true"),
	IGNORED(APIM, "apiKeyKeystorePath", NULL),
	IGNORED(APIM, "apiKeyKeystorePassword", NULL),
	IGNORED(APIM, "apiKeyIssuerName", "https://localhost:9095/apikey"),
	IGNORED(APIM, "apiKeyIssuerCertificateAlias", "ballerina"),
	IGNORED(APIM, "validityTime", "-1"),
	IGNORED(APIM, "allowedAPIs", ""),
	PLAIN(APIM, "enabledJwtGenerator", CONF_BOOL, backend_jwt,
		"Sends backends a signed JWT that describes the caller (the backend JWT)."),
	PLAIN(APIM, "jwtClaimDialect", CONF_TEXT, backend_jwt_dialect,
		"The prefix of claim names in the backend JWT."),
	IGNORED(APIM, "jwtSigningAlgorithm", "SHA256withRSA"),
	IGNORED(APIM, "jwtCertificateAlias", "ballerina"),
	IGNORED(APIM, "jwtPrivateKeyAlias", "ballerina"),
	RANGE(APIM, "jwtTokenExpiry", backend_jwt_ms, MIN_JWT_MS, MAX_JWT_MS,
		"The lifetime of the backend JWT in milliseconds. Each JWT is reused for half of "
		"its lifetime."),
	READ(APIM, "jwtRestrictedClaims",
		"A list of the caller's claims to omit from the backend JWT."),
	PLAIN(APIM, "jwtIssuer", CONF_TEXT, backend_jwt_issuer,
		"The iss claim of the backend JWT."),
	READ(APIM, "jwtAudience", "The aud claim of the backend JWT, as a list."),
	IGNORED(APIM, "jwtGeneratorImpl", NULL),

	READ(REGISTRY, "registryType",
		"DOCKER_HUB (default), QUAY, HTTPS, HTTP, GCR or AMAZON_ECR."),
	READ(REGISTRY, "repositoryName", "Replaces dockerRegistry."),
	READ(REGISTRY, "caCertificate", "The registry's private CA, in PEM."),
	PLAIN(REGISTRY, "singleRepository", CONF_BOOL, registry.is_single,
		"All APIs share one repository."),
	READ(REGISTRY, "imagePullSecretNames", "A list of pull Secrets in each API's namespace."),

	READ(HPA, "hpaVersion",
		"If set to v2 or v2beta2, metrics in the v2 format take precedence over those in "
		"the v2beta1 format."),
	RANGE(HPA, "mgwMaxReplicas", max_replicas, 1, MAX_REPLICAS,
		"The maximum number of pods per gateway. Defaults to hpaMaxReplicas."),
	READ(HPA, "mgwMetrics",
		"The autoscaling/v2 metrics for gateways, in YAML. They replace the CPU target."),
	READ(HPA, "mgwMetricsV2beta1", "Like mgwMetrics, in the v2beta1 format."),
	RANGE(HPA, "targetEndpointMaxReplicas", backend_max_replicas, 1, MAX_REPLICAS,
		"The default maximum number of pods per TargetEndpoint. If unset, hpaMaxReplicas "
		"applies."),
	READ(HPA, "targetEndpointMetrics", "Like mgwMetrics, for TargetEndpoints."),
	READ(HPA, "targetEndpointMetricsV2beta1",
		"Like targetEndpointMetrics, in the v2beta1 format."),

	READ(KANIKO, "kanikoArguments", "Additional arguments for Kaniko, one per line."),

	READ(INGRESS, "ingress.properties",
		"Annotations for each Ingress, one `name: value` per line. The default selects "
		"the nginx class, and sets backend-protocol to HTTPS and ssl-redirect to false."),
	PLAIN(INGRESS, "ingressClassName", CONF_NAME, ingress.class_name,
		"The value of each Ingress's spec.ingressClassName. It replaces the annotation kubernetes.io/ingress.class."),
	PLAIN(INGRESS, "ingressResourceName", CONF_NAME, ingress.resource,
		"The prefix of each Ingress's name."),
	PLAIN(INGRESS, "ingressTransportMode", CONF_TRANSPORT, ingress.port,
		"The protocol between the ingress controller and the gateway pods. An API can "
		"also have an Ingress in `default` mode, where httpsOnly forces https."),
	PLAIN(INGRESS, "ingressHostName", CONF_HOST, ingress.host,
		"The host of APIs without spec.ingressHostname."),
	PLAIN(INGRESS, "tlsSecretName", CONF_NAME, ingress.tls_secret,
		"The Ingress's TLS Secret, in the API's namespace."),

	READ(ROUTE, "route.properties",
		"Annotations for each Route, one per line. Defaults to "
		"`openshift.io/host.generated: false`."),
	PLAIN(ROUTE, "routeName", CONF_NAME, route.resource, "The prefix of each Route's name."),
	PLAIN(ROUTE, "routeTransportMode", CONF_TRANSPORT, route.port,
		"The protocol between the router and the gateway pods. Must be https if "
		"tlsTermination is reencrypt or passthrough, and http otherwise."),
	PLAIN(ROUTE, "routeHost", CONF_HOST, route.host, "The host of the Routes."),
	READ(ROUTE, "tlsTermination",
		"One of edge, reencrypt or passthrough. With passthrough, a host can serve only "
		"one API."),

	READ(ISTIO, "gatewayName",
		"Your Istio Gateway, as name or namespace/name. Defaults to wso2-gateway."),
	PLAIN(ISTIO, "host", CONF_HOST, istio.host,
		"The host of APIs without spec.ingressHostname."),
	READ(ISTIO, "tls",
		"Configures TLS passthrough, in YAML with the fields enabled (default false) and "
		"port (default 443). With passthrough, a host can serve only one API."),
	READ(ISTIO, "corsPolicy",
		"An Istio CorsPolicy, in YAML. Applies only if tls is not enabled."),

	READ(GATEWAY, "gatewayName",
		"The Gateway to attach to, as namespace/name or as a name in the API's namespace. "
		"Defaults to wso2-gateway."),
	PLAIN(GATEWAY, "sectionName", CONF_NAME, http_route.section,
		"The Gateway listener to attach to. Defaults to all listeners."),
	PLAIN(GATEWAY, "host", CONF_HOST, http_route.host,
		"The host of APIs that do not set their own. Defaults to the listeners' hosts, "
		"unless allowedHosts is set."),
	PLAIN(GATEWAY, "transportMode", CONF_TRANSPORT, http_route.port,
		"The protocol between the Gateway and the pods. With https, the Gateway verifies "
		"their certificate."),
	PLAIN(GATEWAY, "disableRouteTimeout", CONF_BOOL, http_route.disables_timeout,
		"Sets timeouts.request to 0s, so that the Gateway does not cut off long streams."),

	READ(MOUNTS, "hostAliases",
		"Host aliases, in YAML with ip and hostnames as in a pod spec."),
	READ(MOUNTS, "mgwConfigMaps", "YAML with the ConfigMaps to mount."),
	READ(MOUNTS, "mgwSecrets", "YAML with the Secrets to mount."),

	/* Its analytics server is none of this operator's. */
	IGNORED(ANALYTICS, "analyticsEnabled", "false"),
	IGNORED(ANALYTICS, "analyticsSecret", NULL),
	IGNORED(ANALYTICS, "uploadingTimeSpanInMillis", NULL),
	IGNORED(ANALYTICS, "rotatingPeriod", NULL),
	IGNORED(ANALYTICS, "uploadFiles", NULL),
	IGNORED(ANALYTICS, "verifyHostname", NULL),
	IGNORED(ANALYTICS, "hostname", NULL),
	IGNORED(ANALYTICS, "port", NULL),
};
/* clang-format on */

const size_t conf_keys_n = ARRAY_LEN(conf_keys);

const struct conf_key *conf_key_find(const char *object, const char *key)
{
	for (size_t i = 0; i < conf_keys_n; i++)
		if (str_eq(conf_keys[i].object, object) && str_eq(conf_keys[i].key, key))
			return &conf_keys[i];
	return NULL;
}

bool conf_key_is_ignored(const char *object, const char *key)
{
	const struct conf_key *k = conf_key_find(object, key);

	return k && k->type == CONF_IGNORED;
}
