# AKS: an internal load balancer address for each API, and builds that push to ACR with a workload identity.
# Replace registry, client id and host. docs/how-to/install-in-other-ways.md lists what must exist.
registry:
  address: example.azurecr.io/apim
components:
  builds:
    workloadIdentity: true
    serviceAccountAnnotations: {azure.workload.identity/client-id: 00000000-0000-0000-0000-000000000000}
    podLabels: {azure.workload.identity/use: "true"}
  gateways:
    serviceAnnotations: {service.beta.kubernetes.io/azure-load-balancer-internal: "true"}
portal:
  url: https://portal.example.com:9443
  preserveClientAddress: true
  service:
    type: LoadBalancer
    annotations: {service.beta.kubernetes.io/azure-load-balancer-internal: "true"}
