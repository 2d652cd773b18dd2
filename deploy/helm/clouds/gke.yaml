# GKE: all APIs behind one Gateway, and builds that push to Artifact Registry with Workload Identity.
# Replace project, region, Gateway and hosts. docs/how-to/install-in-other-ways.md lists what must exist.
registry:
  address: europe-docker.pkg.dev/my-project/apim
config:
  operatorMode: gateway
  # Google adds the caller's address and its own to X-Forwarded-For.
  trustedProxies: 2
  # The load balancer calls pods directly, and needs time to drop one that terminates.
  loadBalancerDelaySeconds: 60
configMaps:
  gateway-configs:
    gatewayName: edge/public
    host: api.example.com
    transportMode: http
    disableRouteTimeout: false
components:
  builds:
    workloadIdentity: true
    allowMetadataServer: true
    serviceAccountAnnotations: {iam.gke.io/gcp-service-account: apim-builds@my-project.iam.gserviceaccount.com}
portal:
  url: https://portal.example.com:9443
  preserveClientAddress: true
  service:
    type: LoadBalancer
    annotations: {networking.gke.io/load-balancer-type: Internal}
