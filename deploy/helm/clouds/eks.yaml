# EKS: all APIs behind one Application Load Balancer, and builds that push to ECR with an IAM role.
# Replace account, region, role and hosts. docs/how-to/install-in-other-ways.md lists what must exist.
registry:
  address: 123456789012.dkr.ecr.eu-central-1.amazonaws.com/apim
storageClass: gp2
config:
  operatorMode: ingress
  # The load balancer calls pods directly, and needs time to drop one that terminates.
  loadBalancerDelaySeconds: 60
configMaps:
  docker-registry-config:
    registryType: AMAZON_ECR
    repositoryName: 123456789012.dkr.ecr.eu-central-1.amazonaws.com/gateways
  ingress-configs:
    ingressHostName: api.example.com
    ingressClassName: alb
    ingress.properties: |
      alb.ingress.kubernetes.io/group.name: apis
      alb.ingress.kubernetes.io/scheme: internet-facing
      alb.ingress.kubernetes.io/listen-ports: [{"HTTPS": 443}]
      alb.ingress.kubernetes.io/target-type: ip
      alb.ingress.kubernetes.io/backend-protocol: HTTPS
      alb.ingress.kubernetes.io/healthcheck-path: /health/
components:
  builds:
    workloadIdentity: true
    serviceAccountAnnotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/apim-builds"}
portal:
  url: https://portal.example.com
  service: {type: ClusterIP}
  ingress:
    enabled: true
    className: alb
    annotations:
      alb.ingress.kubernetes.io/listen-ports: '[{"HTTPS": 443}]'
      alb.ingress.kubernetes.io/target-type: ip
      alb.ingress.kubernetes.io/backend-protocol: HTTPS
      alb.ingress.kubernetes.io/healthcheck-path: /openapi.json
