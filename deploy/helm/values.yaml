# docs/reference/chart.md explains all values. The clouds folder has examples for EKS, GKE and AKS.
registry:
  # Required. Where push.sh pushed the images, such as registry.example/apim. Add the prefix http:// if the registry has no TLS.
  # Gateway images are pushed there too, unless config.dockerRegistry names another repository.
  address: ""
  # The address from which nodes pull, if they know the registry by another host, such as localhost:5001/apim.
  nodeAddress: ""
  # Required if gateway images go to Docker Hub, which makes new repositories public by default. The images contain the APIs' documents,
  # hooks and backend addresses. Set "private" once you have made the repositories private, or "public" if anybody may read them.
  dockerHubRepositories: ""
  # The registry's namespace, if it runs in this cluster. The NetworkPolicy of builds then allows connections to it.
  namespace: ""
  username: ""
  password: ""
  # A pull-only user, needed if the registry requires a password. These credentials are copied to namespaces that have APIs.
  pullUsername: ""
  pullPassword: ""
  # Secrets of type kubernetes.io/dockerconfigjson in wso2-system, to use instead of the credentials above.
  # The portal also needs the pull Secret in the wso2 namespace.
  existingSecret: ""
  existingPullSecret: ""

# Overrides the images at registry.address. The keys are operator, portal, nats, kaniko, toolkit and gateway.
images: {}

# Workload settings for watcher, api-svc, builder-svc, endpoint-svc, ratelimit-svc, security-svc, portal-svc and nats.
# The "common" entry applies to all of these. The "builds" and "gateways" entries apply to the pods that the operator creates.
components: {}
#  common:
#    nodeSelector: {pool: system}
#    priorityClassName: platform
#  api-svc:
#    resources: {limits: {memory: 1Gi}}
#    autoscaling: {type: keda, maxReplicas: 6}
#  gateways:
#    podLabels: {cost-center: apis}

# A proxy for outgoing HTTPS, such as http://proxy.example:3128. You do not need to list in-cluster names in noProxy.
proxy:
  url: ""
  noProxy: []

portal:
  enabled: true
  # The portal's public URL, which is also the issuer of its tokens.
  url: https://wso2apim:32001
  # Sets externalTrafficPolicy to Local, so that the portal sees its clients' addresses.
  # The node ports then answer only on nodes that run the portal.
  preserveClientAddress: false
  service:
    # NodePort, LoadBalancer or ClusterIP.
    type: NodePort
    annotations: {}
    loadBalancerSourceRanges: []
  # The Ingress and the HTTPRoute both use the host in portal.url.
  ingress:
    enabled: false
    className: ""
    annotations: {}
    tlsSecretName: wso2apim-tls
  httpRoute:
    enabled: false
    parentRefs: []
  # Entries of the portal-brand ConfigMap, such as {name: Example Rail, logo.svg: "<svg…"} (docs/how-to/portal/add-your-brand.md).
  # Encode images other than SVG in base64.
  brand: {}
  # Sends mail about subscription requests, decisions and deprecations (docs/how-to/portal/send-mail.md).
  mail:
    # The mail server, such as smtp://mail.example.com:587 or smtps://mail.example.com:465. If empty, no mail is sent.
    server: ""
    from: ""
    # An existing Secret in the wso2 namespace, with the keys username and password.
    secretName: ""
    # Either "required", or "none" for a relay without TLS.
    tls: required
    # A CA certificate in PEM, needed if the system does not trust the server's certificate.
    ca: ""
    # The addresses that receive subscription requests. Defaults to the publishers who have signed in.
    requestsTo: []

# Entries of the ConfigMaps controller-config and apim-config, such as {operatorMode: ingress}.
config: {}
gatewayConfig: {}
# The operator's other ConfigMaps, such as {gateway-configs: {host: api.example.com}}.
configMaps: {}

# A new installation has stricter defaults for some of those entries, whereas an upgrade keeps the existing values.
# Set this to true to adopt the stricter defaults in an upgrade.
newDefaults: false

# If false, an administrator must create the services' RoleBindings in each namespace (docs/rights.md).
bindNamespaces: true

# See docs/how-to/set-up-monitoring.md. podMonitors and rules need the Prometheus Operator.
monitoring:
  podMonitors: false
  rules: false
  # Creates a ConfigMap of dashboards for Grafana's sidecar.
  dashboards: false
  # Labels for all monitoring objects, such as {release: kube-prometheus-stack}.
  labels: {}

# The maximum number of concurrent builds in the whole cluster.
buildParallelism: 4

bus:
  # Set this to 3 to run three NATS servers on three nodes, and two replicas of each service.
  replicas: 1
  # After a change of replicas, the bus starts with empty streams, so the chart refuses it unless this value repeats the new count.
  # Use a backup to carry over bills, usage, events and quotas (docs/how-to/scale-the-operator.md).
  # confirmReplicas: 3
  # The size of each server's volume, in whole Gi. The stores for bills, usage, events and quotas grow with it.
  # To change it later, see docs/how-to/manage-bus-access.md.
  volumeSize: 1Gi

# The storage class of the message bus's volume. If empty, the cluster's default is used. It cannot be changed later.
storageClass: ""

# Omits user and group IDs from pods and builds images without root, as OpenShift's restricted-v2 SCC requires.
openshift: false

# If you create any of the namespaces wso2-system, wso2-builds and wso2 yourself, list them here.
existingNamespaces: []

# Additional objects to install with the release, such as an ExternalSecret or a Certificate.
extraObjects: []
