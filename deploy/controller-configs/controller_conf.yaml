# The operator's configuration. One value is yours to set: dockerRegistry.
apiVersion: v1
kind: ConfigMap
metadata:
  name: controller-config
  namespace: wso2-system
data:
  # SET THIS. Gateway images are pushed to <dockerRegistry>/<namespace>.<api>. For a registry that speaks plain http, write
  # http:// in front, as in http://registry.example:5000/gateways. Its user and password: docker_secret_template.yaml.
  # On Docker Hub, a first push creates a PUBLIC repository, with the API's documents, hooks and backend addresses. Unless anybody may
  # read them, first set your account's default repository privacy to private: see docs/registries.md#docker-hub.
  dockerRegistry: docker.io/<your-user>

  # default: a Service of type LoadBalancer for each gateway. clusterIP: none is visible from outside. gateway, ingress, route, istio:
  # an HTTPRoute, an Ingress, OpenShift Routes or an Istio VirtualService for each; what they look like: docs/reference/configuration.md.
  operatorMode: default

  # The autoscaler of each gateway: spec.replicas to hpaMaxReplicas, by CPU use.
  hpaMaxReplicas: "5"
  # The target of a gateway with the default CPU request. Other pods aim at 50 % of their request.
  hpaTargetMillicores: "250"
  # A number here replaces both, in percent of the request.
  hpaTargetAverageUtilizationCPU: default

  # Namespaces, between commas, whose TargetEndpoints the APIs of every namespace may name; "*" for all of them. Others
  # permit it by a ReferenceGrant of their own.
  # sharedEndpointNamespaces: backends

  # Repositories, between commas, whose images may see credentials when an API names them in spec.image. own: the one that
  # dockerRegistry names; "*": all.
  imagesWithCredentials: own

  # kaniko: a Job runs Kaniko, as root. append: a Job without root adds one layer. direct: builder-svc adds it, without a pod.
  builder: kaniko

  # All builds run in this namespace, and no other gets the push password. A registry with a password also needs Secret
  # docker-pull-secret: docs/registries.md.
  buildNamespace: wso2-builds

  # The author of an API cannot use Secrets, hosts and settings that are not the API's: docs/security.md.
  tenantIsolation: "true"

  # Whether the default Security accepts tokens that are signed with the sample certificate. Its private key is public.
  trustSampleCertificate: "false"

  # With operatorMode default, Services get externalTrafficPolicy Local, so that logs and limits see the caller's address.
  preserveClientAddress: "true"
  # How long a terminating pod keeps accepting connections, until load balancers have dropped it. A value here applies in every mode.
  # loadBalancerDelaySeconds: "30"

  # A NetworkPolicy for each gateway: docs/rights.md.
  networkPolicies: "true"

  # The hosts that the APIs of each namespace may name in spec.ingressHostname.
  # allowedHosts: |
  #   shop: [shop.example.com, "*.shop.example.com", api.example.com/shop]

  # The keys that APIs may set in spec.service.annotations, between commas.
  # allowedServiceAnnotations: networking.gke.io/load-balancer-type

  # The labels that generated objects and pods inherit from their owner, such as an API.
  # inheritedLabels: team, example.com/cost-center

  # What a gateway and its probes have unless you say otherwise:
  # resourceRequestCPU: 20m
  # resourceRequestMemory: 32Mi
  # resourceLimitCPU: 2000m
  # resourceLimitMemory: 128Mi
  # readinessProbeInitialDelaySeconds: "0"
  # readinessProbePeriodSeconds: "5"
  # livenessProbeInitialDelaySeconds: "0"
  # livenessProbePeriodSeconds: "30"
  # and a backend that a TargetEndpoint starts:
  # resourceRequestCPUTarget: 50m
  # resourceRequestMemoryTarget: 64Mi
  # resourceLimitCPUTarget: 500m
  # resourceLimitMemoryTarget: 512Mi
  #
  # Images to make gateways with, from and by, instead of those that belong to this version of the operator: mgwToolkitImg,
  # mgwRuntimeImg, kanikoImg.
---
# The gateways' configuration.
apiVersion: v1
kind: ConfigMap
metadata:
  name: apim-config
  namespace: wso2-system
data:
  httpPort: "9090"
  httpsPort: "9095"
  logLevel: INFO
  # Whether a backend's certificate must carry the host name that it is called by.
  verifyHostname: "true"
  # Whether gateways, Ingresses and Routes take requests only with TLS.
  httpsOnly: "true"
  # The longest life of an API key that a gateway issues: 90 days. "0": no limit.
  apiKeyMaxSeconds: "7776000"
  # How long a gateway relies on a key manager's answer about an opaque token, in milliseconds.
  jwtTokenCacheExpiryTime: "60000"
  # Whether answers say how much of a rate limit is left: RateLimit-Limit, RateLimit-Remaining, RateLimit-Reset, Retry-After.
  rateLimitHeaders: "false"
  # Whether gateways tell the bus how APIs are used (evt.usage.<namespace>.<api>), and every how many seconds.
  usageEvents: "false"
  # usageSeconds: "5"
  # With the API portal they publish usage in any case, unless this is false.
  # portalUsage: "true"
  # Whether gateways send traces to a collector of OpenTelemetry, where that is, and for which part of the calls.
  tracingEnabled: "false"
  # tracingEndpoint: http://collector.observability:4318
  # tracingSampleRatio: "0.1"
  # What one run of a hook may take: processor time, and memory. 1 to 50, 64 to 16384.
  hookMilliseconds: "5"
  hookKilobytes: "1024"
---
# The registry in the form of later releases. When it is there, it goes before dockerRegistry and docker-secret. The Secret
# docker-registry-credentials (entry .dockerconfigjson) of this namespace then says who may push.
# apiVersion: v1
# kind: ConfigMap
# metadata:
#   name: docker-registry-config
#   namespace: wso2-system
# data:
#   registryType: DOCKER_HUB
#   repositoryName: docker.io/<your-user>
