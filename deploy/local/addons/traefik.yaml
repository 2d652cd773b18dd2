# Traefik: one address for Gateways and Ingresses of class "traefik". A listener's port has to be that of an entry point.
apiVersion: v1
kind: Namespace
metadata: {name: traefik}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: traefik, namespace: traefik}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: traefik}
rules:
- apiGroups: [""]
  resources: [namespaces, nodes, pods, services, secrets, configmaps]
  verbs: [get, list, watch]
- apiGroups: [discovery.k8s.io, networking.k8s.io, gateway.networking.k8s.io]
  resources: ["*"]
  verbs: [get, list, watch]
- apiGroups: [networking.k8s.io, gateway.networking.k8s.io]
  resources: ["*/status"]
  verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik}
subjects: [{kind: ServiceAccount, name: traefik, namespace: traefik}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: traefik}
spec: {controllerName: traefik.io/gateway-controller}
---
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: traefik}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {app: traefik}
  ports:
  - {name: http, port: 8000}
  - {name: https, port: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik, namespace: traefik}
spec:
  replicas: 1
  selector: {matchLabels: {app: traefik}}
  template:
    metadata: {labels: {app: traefik}}
    spec:
      serviceAccountName: traefik
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: traefik
        image: "@traefik@"
        args:
        - --global.checkNewVersion=false
        - --entryPoints.web.address=:8000
        - --entryPoints.websecure.address=:8443
        - --ping
        - --providers.providersThrottleDuration=100ms
        - --providers.kubernetesGateway.statusAddress.service.name=traefik
        - --providers.kubernetesGateway.statusAddress.service.namespace=traefik
        - --providers.kubernetesIngress.ingressClass=traefik
        - --providers.kubernetesIngress.ingressEndpoint.publishedService=traefik/traefik
        readinessProbe: {httpGet: {path: /ping, port: 8080}, periodSeconds: 1}
        resources: {requests: {cpu: 20m, memory: 64Mi}, limits: {memory: 300Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
