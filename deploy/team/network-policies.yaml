# For the namespace of a team: kubectl apply -n TEAM -f deploy/team/network-policies.yaml (docs/rights.md).

# Pods accept connections from their own namespace and from monitoring. The operator's policy <api>-mgw opens each gateway to callers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: team-ingress}
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {apim.wso2.com/monitoring: "true"}
    # api-svc fetches documents for spec.definition.fromService. Without that field, leave this rule out.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: wso2-system}
          podSelector:
            matchLabels: {app.kubernetes.io/name: api-svc}
---
# Gateways connect to their own namespace, DNS, the bus and the portal. A further policy adds backends and issuers elsewhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: team-gateway-egress}
spec:
  podSelector:
    matchExpressions: [{key: apim.wso2.com/gateway, operator: Exists}]
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector: {}
    - to:
        - namespaceSelector:
            matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [kube-system, openshift-dns]}]
      ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}] # 5353: OpenShift
    - to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: wso2-system}
          podSelector:
            matchLabels: {app.kubernetes.io/name: nats}
      ports: [{port: 4222}]
    - to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: wso2}
          podSelector:
            matchLabels: {app.kubernetes.io/name: portal-svc}
      ports: [{port: 9443}]
