registry:
  # Required. Where push.sh put the images, as registry.example/apim; with http:// in front if it has no TLS.
  # The images of gateways are pushed there too, unless config.dockerRegistry names another repository.
  address: ""
  username: ""
  password: ""
  # If the registry has a password: a user who can only pull. The namespaces of APIs get this one.
  pullUsername: ""
  pullPassword: ""

portal:
  enabled: true
  # Where people reach it. It is also the issuer of its tokens.
  url: https://wso2apim:32001
  # externalTrafficPolicy: Local. The node ports then answer only on nodes that run the portal.
  preserveClientAddress: false
  # Entries of ConfigMap portal-brand, as {name: Example Rail, logo.svg: "<svg…"} (docs/how-to/portal/add-your-brand.md). Other images are in base64.
  brand: {}

# Entries of the ConfigMaps controller-config and apim-config, as {operatorMode: ingress}.
config: {}
gatewayConfig: {}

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
  # A change starts with empty streams: move events and usage totals by a backup (docs/how-to/survive-a-lost-node.md).
  replicas: 1

# For the volume of the message bus. Empty: the cluster's default. It cannot be changed later.
storageClass: ""

# Pods name no user or group, and images are built without root, as SCC restricted-v2 demands.
openshift: false
