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
		"Compiles the documents in a build. Default: that of the operator's version."),
	PLAIN(CONTROLLER, "mgwRuntimeImg", CONF_IMAGE, runtime_image,
		"The base of each API's image. Default: that of the operator's version."),
	PLAIN(CONTROLLER, "builder", CONF_BUILDER, builder,
		"How an image is made. Without the key, append if buildNamespace is set."),
	PLAIN(CONTROLLER, "kanikoImg", CONF_IMAGE, kaniko_image,
		"Another image of Kaniko; only without buildNamespace."),
	PLAIN(CONTROLLER, "buildRequestCPU", CONF_QUANTITY, build_resources.request_cpu,
		"Of each container of a build. Default: 100m for the pod."),
	PLAIN(CONTROLLER, "buildRequestMemory", CONF_QUANTITY, build_resources.request_memory,
		"Of each container of a build. Default: 128Mi for the pod."),
	PLAIN(CONTROLLER, "buildLimitCPU", CONF_QUANTITY, build_resources.limit_cpu,
		"Of each container of a build. Default: 2."),
	PLAIN(CONTROLLER, "buildLimitMemory", CONF_QUANTITY, build_resources.limit_memory,
		"Of each container of a build. Default: 1Gi."),
	PLAIN(CONTROLLER, "buildServiceAccount", CONF_NAME, build_service_account,
		"The ServiceAccount of builds, for a cloud's workload identity."),
	PLAIN(CONTROLLER, "buildNamespace", CONF_NAME, build_namespace,
		"Where all builds run. Without it, each runs in the namespace of its API."),
	PLAIN(CONTROLLER, "clusterAssignsUserIds", CONF_BOOL, cluster_user_ids,
		"Pods name no user, as OpenShift demands."),
	READ(CONTROLLER, "dockerRegistry",
		"Where the images of APIs are pushed. The chart takes it from registry.address."),
	PLAIN(CONTROLLER, "allowLoopbackRegistry", CONF_BOOL, registry.allows_loopback,
		"Accepts localhost as the registry, for an operator that runs outside pods."),
	RANGE(CONTROLLER, "trustedProxies", trusted_proxies, 0, 16,
		"The proxies in front that append to X-Forwarded-For. Default: 0 with "
		"operatorMode default, otherwise 1."),
	RANGE(CONTROLLER, "hpaMaxReplicas", max_replicas, 1, MAX_REPLICAS,
		"The most pods of a gateway, whatever its API asks for."),
	RANGE(CONTROLLER, "hpaTargetAverageUtilizationCPU", cpu_percent, 1, 1000,
		"The target of all autoscalers, in percent of the CPU request."),
	RANGE(CONTROLLER, "hpaTargetMillicores", target_millicores, 1, 100000,
		"The CPU use at which a gateway with the default request gets more pods."),
	RANGE(CONTROLLER, "hpaScaleUpStabilizationSeconds", scale_up_window_s, 0, MAX_SECONDS,
		"How long load must last to add pods. With 0, spec.behavior is yours to set."),
	PLAIN(CONTROLLER, "resourceRequestCPU", CONF_QUANTITY, gateway.request_cpu,
		"The CPU request of a gateway."),
	PLAIN(CONTROLLER, "resourceRequestMemory", CONF_QUANTITY, gateway.request_memory,
		"The memory request of a gateway."),
	PLAIN(CONTROLLER, "resourceLimitCPU", CONF_QUANTITY, gateway.limit_cpu,
		"The CPU limit of a gateway."),
	PLAIN(CONTROLLER, "resourceLimitMemory", CONF_QUANTITY, gateway.limit_memory,
		"The memory limit of a gateway."),
	PLAIN(CONTROLLER, "resourceMaxCPU", CONF_QUANTITY, max_cpu,
		"The most that an API may ask for. Default: resourceLimitCPU."),
	PLAIN(CONTROLLER, "resourceMaxMemory", CONF_QUANTITY, max_memory,
		"The most that an API may ask for. Default: resourceLimitMemory."),
	READ(CONTROLLER, "toleratedTaints", "A list of the taints that APIs may tolerate, or `*`."),
	READ(CONTROLLER, "gatewayPod", "YAML with defaults for the pods of gateways."),
	READ(CONTROLLER, "buildPod", "YAML with defaults for the pods of builds."),
	READ(CONTROLLER, "serviceAnnotations", "For each gateway's Service, one on a line."),
	PLAIN(CONTROLLER, "resourceRequestCPUTarget", CONF_QUANTITY, backend.request_cpu,
		"The CPU request of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceRequestMemoryTarget", CONF_QUANTITY, backend.request_memory,
		"The memory request of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceLimitCPUTarget", CONF_QUANTITY, backend.limit_cpu,
		"The CPU limit of a TargetEndpoint."),
	PLAIN(CONTROLLER, "resourceLimitMemoryTarget", CONF_QUANTITY, backend.limit_memory,
		"The memory limit of a TargetEndpoint."),
	RANGE(CONTROLLER, "readinessProbeInitialDelaySeconds", readiness.delay_s, 0, MAX_SECONDS,
		"Of a gateway."),
	RANGE(CONTROLLER, "readinessProbePeriodSeconds", readiness.period_s, 1, MAX_SECONDS,
		"Of a gateway."),
	RANGE(CONTROLLER, "livenessProbeInitialDelaySeconds", liveness.delay_s, 0, MAX_SECONDS,
		"Of a gateway."),
	RANGE(CONTROLLER, "livenessProbePeriodSeconds", liveness.period_s, 1, MAX_SECONDS,
		"Of a gateway."),
	READ(CONTROLLER, "generatekubernbetesartifactsformgw",
		"Any value but true builds images, and deploys no gateway. Default: true."),
	PLAIN(CONTROLLER, "operatorMode", CONF_MODE, mode,
		"How callers reach APIs. With default, each API gets a load balancer."),
	PLAIN(CONTROLLER, "observabilityEnabled", CONF_BOOL, observability,
		"Adds the metrics port to each gateway's Service, also to a public one."),
	READ(CONTROLLER, "sharedEndpointNamespaces",
		"A list of namespaces whose TargetEndpoints every API may name, or `*`."),
	PLAIN(CONTROLLER, "imagePushSecretName", CONF_NAME, registry.secret,
		"The Secret with the login that pushes. builder-svc needs the right to read it."),
	PLAIN(CONTROLLER, "imagePullSecretName", CONF_NAME, registry.pull_secret,
		"With buildNamespace, the login that can only pull. Default: docker-pull-secret."),
	READ(CONTROLLER, "imagesWithCredentials",
		"A list of repositories whose images get Secrets in spec.image. Empty: all."),
	PLAIN(CONTROLLER, "tenantIsolation", CONF_BOOL, tenant_isolation,
		"Keeps the author of an API from Secrets, hosts and settings of others."),
	PLAIN(CONTROLLER, "trustSampleCertificate", CONF_BOOL, trust_sample,
		"The default Security accepts tokens that anybody can sign."),
	PLAIN(CONTROLLER, "preserveClientAddress", CONF_BOOL, keep_client_address,
		"Load balancers get externalTrafficPolicy Local, so gateways see the caller."),
	RANGE(CONTROLLER, "loadBalancerDelaySeconds", balancer_delay_s, 0, MAX_SECONDS,
		"With preserveClientAddress, how long an old pod keeps accepting. Choose more "
		"than the load balancer needs to find a node unhealthy."),
	READ(CONTROLLER, "allowedHosts", "YAML with the hosts of each namespace."),
	READ(CONTROLLER, "allowedServiceAnnotations",
		"With tenantIsolation, a list of the keys that spec.service.annotations may have. "
		"A last `*` matches any rest. List none that names an address."),
	PLAIN(CONTROLLER, "networkPolicies", CONF_BOOL, network_policies,
		"Each gateway gets a NetworkPolicy."),
	READ(CONTROLLER, "chartConfigMaps", "The chart lists its further ConfigMaps here."),

	PLAIN(APIM, "verifyHostname", CONF_BOOL, verify_hostname,
		"A backend's certificate must name its host."),
	PLAIN(APIM, "httpsOnly", CONF_BOOL, https_only,
		"Gateways and their routes take no request without TLS."),
	RANGE(APIM, "apiKeyMaxSeconds", api_key_max_s, 0, MAX_KEY_SECONDS,
		"The longest life of an API key that a gateway issues. 0: no limit."),
	PLAIN(APIM, "logLevel", CONF_LEVEL, log_level, "Of gateways. No level logs credentials."),
	RANGE(APIM, "httpPort", http_port, FIRST_PORT, MAX_PORT, "The plain port of gateways."),
	RANGE(APIM, "httpsPort", https_port, FIRST_PORT, MAX_PORT, "The TLS port of gateways."),
	PLAIN(APIM, "jwtHeader", CONF_TEXT, jwt_header, "The header with the JWT for backends."),
	PLAIN(APIM, "rateLimitHeaders", CONF_BOOL, limit_headers,
		"Responses have RateLimit-Limit, RateLimit-Remaining and RateLimit-Reset."),
	RANGE(APIM, "hookMilliseconds", hook_ms, 1, MAX_HOOK_MS,
		"The CPU time for one run of a hook."),
	RANGE(APIM, "hookKilobytes", hook_kilobytes, MIN_HOOK_KILOBYTES, MAX_HOOK_KILOBYTES,
		"The memory for one run of a hook."),
	PLAIN(APIM, "jwtTokenCacheEnable", CONF_BOOL, token_cache,
		"Workers cache verified tokens."),
	RANGE(APIM, "jwtTokenCacheExpiryTime", token_cache_ms, 0, MAX_CACHE_MS,
		"Milliseconds for which a key manager's response is cached."),
	RANGE(APIM, "jwtTokenCacheCapacity", token_cache_entries, 0, MAX_CACHE,
		"The tokens in each worker's cache."),
	IGNORED(APIM, "jwtTokenCacheEvictionFactor", "0.25"),
	IGNORED(APIM, "enabledGlobalTMEventPublishing", "false"),
	IGNORED(APIM, "throttleEndpoint", "wso2apim.wso2:9443"),
	IGNORED(APIM, "jmsConnectionProvider", "wso2apim.wso2:5672"),
	IGNORED(APIM, "enableRealtimeMessageRetrieval", "false"),
	PLAIN(APIM, "enableRequestValidation", CONF_BOOL, validate_requests,
		"Validates the requests of APIs that set no mode."),
	PLAIN(APIM, "enableResponseValidation", CONF_BOOL, validate_responses,
		"Validates the responses of APIs that set no mode."),
	IGNORED(APIM, "throttlingRecieverUrl", "wso2apim.wso2:9611"),
	IGNORED(APIM, "throttlingAuthUrl", "wso2apim.wso2:9711"),
	IGNORED(APIM, "enabledEventhub", "false"),
	PLAIN(APIM, "tracingEnabled", CONF_BOOL, tracing.enabled,
		"Gateways send spans to an OpenTelemetry collector."),
	READ(APIM, "tracingEndpoint", "Its URL for OTLP over HTTP, such as http://collector:4318."),
	READ(APIM, "tracingSampleRatio",
		"The share of calls to trace, unless their traceparent decides. Default: 0.1."),
	PLAIN(APIM, "tracingJaegerHost", CONF_HOST, tracing.host,
		"The collector's host, without tracingEndpoint."),
	RANGE(APIM, "tracingJaegerPort", tracing.port, 1, MAX_PORT,
		"Its port. Those of Jaeger's agent become 4318."),
	PLAIN(APIM, "usageEvents", CONF_BOOL, usage, "Gateways publish usage events on the bus."),
	PLAIN(APIM, "portalUsage", CONF_BOOL, portal_usage,
		"They also publish them while the portal is installed."),
	RANGE(APIM, "usageSeconds", usage_seconds, 1, MAX_SECONDS,
		"The time between usage events."),
	IGNORED(APIM, "enabledAPIKeyIssuer", "true"),
	IGNORED(APIM, "apiKeyKeystorePath", NULL),
	IGNORED(APIM, "apiKeyKeystorePassword", NULL),
	IGNORED(APIM, "apiKeyIssuerName", "https://localhost:9095/apikey"),
	IGNORED(APIM, "apiKeyIssuerCertificateAlias", "ballerina"),
	IGNORED(APIM, "validityTime", "-1"),
	IGNORED(APIM, "allowedAPIs", ""),
	PLAIN(APIM, "enabledJwtGenerator", CONF_BOOL, backend_jwt,
		"Backends get a signed JWT about the caller."),
	PLAIN(APIM, "jwtClaimDialect", CONF_TEXT, backend_jwt_dialect,
		"The prefix of that JWT's claims."),
	IGNORED(APIM, "jwtSigningAlgorithm", "SHA256withRSA"),
	IGNORED(APIM, "jwtCertificateAlias", "ballerina"),
	IGNORED(APIM, "jwtPrivateKeyAlias", "ballerina"),
	RANGE(APIM, "jwtTokenExpiry", backend_jwt_ms, MIN_JWT_MS, MAX_JWT_MS,
		"Its lifetime in milliseconds. It is reused for half of that."),
	READ(APIM, "jwtRestrictedClaims", "A list of the caller's claims that it leaves out."),
	PLAIN(APIM, "jwtIssuer", CONF_TEXT, backend_jwt_issuer, "Its iss."),
	READ(APIM, "jwtAudience", "Its aud, as a list."),
	IGNORED(APIM, "jwtGeneratorImpl", NULL),

	READ(REGISTRY, "registryType",
		"DOCKER_HUB (default), QUAY, HTTPS, HTTP, GCR or AMAZON_ECR."),
	READ(REGISTRY, "repositoryName", "Replaces dockerRegistry."),
	READ(REGISTRY, "caCertificate", "The registry's private CA, in PEM."),
	PLAIN(REGISTRY, "singleRepository", CONF_BOOL, registry.is_single,
		"All APIs share one repository."),
	READ(REGISTRY, "imagePullSecretNames", "A list of pull Secrets in each API's namespace."),

	READ(HPA, "hpaVersion", "With v2 or v2beta2, the newer form of metrics takes precedence."),
	RANGE(HPA, "mgwMaxReplicas", max_replicas, 1, MAX_REPLICAS,
		"Overrides hpaMaxReplicas for gateways."),
	READ(HPA, "mgwMetrics",
		"YAML with autoscaling/v2 metrics for gateways, instead of the CPU."),
	READ(HPA, "mgwMetricsV2beta1", "The same in the older form."),
	RANGE(HPA, "targetEndpointMaxReplicas", backend_max_replicas, 1, MAX_REPLICAS,
		"Overrides hpaMaxReplicas for TargetEndpoints."),
	READ(HPA, "targetEndpointMetrics", "As mgwMetrics, for TargetEndpoints."),
	READ(HPA, "targetEndpointMetricsV2beta1", "The same in the older form."),

	READ(KANIKO, "kanikoArguments", "Further arguments for Kaniko, one on a line."),

	READ(INGRESS, "ingress.properties",
		"Annotations, one `name: value` on a line. Default: class nginx, with its "
		"backend-protocol HTTPS and ssl-redirect false."),
	PLAIN(INGRESS, "ingressResourceName", CONF_NAME, ingress.resource,
		"The prefix of each Ingress's name."),
	PLAIN(INGRESS, "ingressTransportMode", CONF_TRANSPORT, ingress.port,
		"From the controller to the pods. In mode default, httpsOnly makes it https."),
	PLAIN(INGRESS, "ingressHostName", CONF_HOST, ingress.host,
		"The host of APIs without spec.ingressHostname."),
	PLAIN(INGRESS, "tlsSecretName", CONF_NAME, ingress.tls_secret,
		"The Ingress's TLS Secret, in the API's namespace."),

	READ(ROUTE, "route.properties",
		"Annotations, one on a line. Default: `openshift.io/host.generated: false`."),
	PLAIN(ROUTE, "routeName", CONF_NAME, route.resource, "The prefix of each Route's name."),
	PLAIN(ROUTE, "routeTransportMode", CONF_TRANSPORT, route.port,
		"Must be https with reencrypt and passthrough, and otherwise http."),
	PLAIN(ROUTE, "routeHost", CONF_HOST, route.host, "The host of the Routes."),
	READ(ROUTE, "tlsTermination",
		"edge, reencrypt or passthrough. With passthrough, one API has the whole host."),

	READ(ISTIO, "gatewayName",
		"Your Istio Gateway, as name or namespace/name. Default: wso2-gateway."),
	PLAIN(ISTIO, "host", CONF_HOST, istio.host,
		"The host of APIs without spec.ingressHostname."),
	READ(ISTIO, "tls",
		"YAML with enabled (false) and port (443). It passes TLS through, so one API has "
		"the whole host."),
	READ(ISTIO, "corsPolicy", "YAML with Istio's CorsPolicy; only without tls."),

	READ(GATEWAY, "gatewayName",
		"namespace/name, or a name in the API's namespace. Default: wso2-gateway."),
	PLAIN(GATEWAY, "sectionName", CONF_NAME, http_route.section,
		"One listener of the Gateway. Default: all."),
	PLAIN(GATEWAY, "host", CONF_HOST, http_route.host,
		"The host of all APIs. Default: those of the listeners, unless allowedHosts is "
		"set."),
	PLAIN(GATEWAY, "transportMode", CONF_TRANSPORT, http_route.port,
		"From the Gateway to the pods. https is verified."),
	PLAIN(GATEWAY, "disableRouteTimeout", CONF_BOOL, http_route.disables_timeout,
		"Writes timeouts.request: 0s, so that the Gateway cuts no stream."),

	READ(MOUNTS, "hostAliases", "YAML with ip and hostnames, as in a pod."),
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
