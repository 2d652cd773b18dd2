# docs/reference/chart.md explains all values. The folder clouds has examples for EKS, GKE and AKS.
registry:
  # Required. Where push.sh put the images, as registry.example/apim; with http:// in front if it has no TLS.
  # The images of gateways are pushed there too, unless config.dockerRegistry names another repository.
  address: ""
  username: ""
  password: ""
  # If the registry has a password: a user who can only pull. The namespaces of APIs get this one.
  pullUsername: ""
  pullPassword: ""
  # In place of these users: Secrets of type kubernetes.io/dockerconfigjson in wso2-system. The portal needs the second in wso2, too.
  existingSecret: ""
  existingPullSecret: ""

# Other images than those at registry.address, for operator, portal, nats, kaniko, toolkit and gateway.
images: {}

# For watcher, api-svc, builder-svc, endpoint-svc, ratelimit-svc, security-svc, portal-svc and nats; common for all of these;
# and for the pods of builds and gateways.
components: {}
#  common:
#    nodeSelector: {pool: system}
#    priorityClassName: platform
#  api-svc:
#    resources: {limits: {memory: 1Gi}}
#    autoscaling: {type: keda, maxReplicas: 6}
#  gateways:
#    podLabels: {cost-center: apis}

# For outgoing HTTPS, as http://proxy.example:3128. The cluster's own names need no entry in noProxy.
proxy:
  url: ""
  noProxy: []

portal:
  enabled: true
  # Where people reach it. It is also the issuer of its tokens.
  url: https://wso2apim:32001
  # externalTrafficPolicy: Local. The node ports then answer only on nodes that run the portal.
  preserveClientAddress: false
  service:
    # NodePort, LoadBalancer or ClusterIP.
    type: NodePort
    annotations: {}
    loadBalancerSourceRanges: []
  # Both serve the host of url.
  ingress:
    enabled: false
    className: ""
    annotations: {}
    tlsSecretName: wso2apim-tls
  httpRoute:
    enabled: false
    parentRefs: []
  # Entries of ConfigMap portal-brand, as {name: Example Rail, logo.svg: "<svg…"} (docs/how-to/portal/add-your-brand.md). Other images are in base64.
  brand: {}
  # Requests, decisions and deprecations by mail (docs/how-to/portal/send-mail.md).
  mail:
    # As smtp://mail.example.com:587 or smtps://mail.example.com:465. Empty: no mail.
    server: ""
    from: ""
    # An existing Secret of namespace wso2, with the keys username and password.
    secretName: ""
    # required, or none for a relay without TLS.
    tls: required
    # PEM, if the system does not trust the server's certificate.
    ca: ""
    # Addresses that get requests. Empty: the publishers who have signed in.
    requestsTo: []

# Entries of the ConfigMaps controller-config and apim-config, as {operatorMode: ingress}.
config: {}
gatewayConfig: {}
# The operator's other ConfigMaps, as {gateway-configs: {host: api.example.com}}.
configMaps: {}

# Some of those entries are stricter in a new installation, and an upgrade leaves them as they are. true: it sets them too.
newDefaults: false

# false: administrators create the RoleBindings of the services in each namespace (docs/rights.md).
bindNamespaces: true

# docs/how-to/set-up-monitoring.md. podMonitors and rules need the Prometheus Operator.
monitoring:
  podMonitors: false
  rules: false
  # A ConfigMap for Grafana's sidecar.
  dashboards: false
  # On all of these objects, as {release: kube-prometheus-stack}.
  labels: {}

# Images that are built at a time in the whole cluster.
buildParallelism: 4

bus:
  # 3: three servers on three nodes, and two replicas of each service.
  # A change starts with empty streams: move events, usage totals and quotas by a backup (docs/how-to/survive-a-lost-node.md).
  replicas: 1
  # Of each server, in whole Gi. An eighth of it holds quotas. To change it later, see docs/how-to/manage-bus-access.md.
  volumeSize: 1Gi

# For the volume of the message bus. Empty: the cluster's default. It cannot be changed later.
storageClass: ""

# Pods name no user or group, and images are built without root, as SCC restricted-v2 demands.
openshift: false

# Those of wso2-system, wso2-builds and wso2 that you create yourself.
existingNamespaces: []

# Further objects of the release, such as an ExternalSecret or a Certificate.
extraObjects: []
