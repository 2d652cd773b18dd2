# The namespace for builds (buildNamespace of controller-config). It holds the registry's push password: give teams no rights in it.
# Kaniko runs as root, which needs Pod Security baseline. The other builders work with restricted.
apiVersion: v1
kind: Namespace
metadata:
  name: wso2-builds
  labels: {app.kubernetes.io/part-of: apim-operator, pod-security.kubernetes.io/enforce: baseline}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: builder-svc
  namespace: wso2-builds
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, create, patch, delete]
  # A pod's status has the result of its build. Events have the reason why a Job has no pod.
  - apiGroups: [""]
    resources: [pods, events]
    verbs: [list]
  # Copies of a build's inputs.
  - apiGroups: [""]
    resources: [configmaps, secrets]
    verbs: [get, create, delete]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [docker-registry-push]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: builder-svc
  namespace: wso2-builds
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: builder-svc
subjects:
  - {kind: ServiceAccount, name: builder-svc, namespace: wso2-system}
---
# A build accepts no connection. It reaches DNS and addresses outside the cluster, but not the cloud's metadata service.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: builds
  namespace: wso2-builds
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}] # 5353: OpenShift
    - to:
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.169.254/32]}
        - ipBlock: {cidr: "::/0", except: ["fd00:ec2::254/128"]}
