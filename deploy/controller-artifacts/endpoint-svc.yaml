# endpoint-svc: runs the backends that TargetEndpoint objects describe.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: endpoint-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-endpoint-svc
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [targetendpoints]
    verbs: [get]
  # Who still calls a port that was edited away.
  - apiGroups: [wso2.com]
    resources: [apis]
    verbs: [list]
  - apiGroups: [wso2.com]
    resources: [targetendpoints/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-endpoint-svc
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-endpoint-svc
subjects:
  - {kind: ServiceAccount, name: endpoint-svc, namespace: wso2-system}
---
# Bound in each namespace that has TargetEndpoints (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-endpoint-svc-namespace
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # Asked for by clusters that check who may make an object the owner of others (OwnerReferencesPermissionEnforcement).
  - apiGroups: [wso2.com]
    resources: [targetendpoints/finalizers]
    verbs: [update]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create, patch, delete]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, create, patch, delete]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, create, patch, delete]
  # Where Knative is installed.
  - apiGroups: [serving.knative.dev]
    resources: [services]
    verbs: [get, create, patch, delete]
  # Why a Deployment is not available.
  - apiGroups: [""]
    resources: [pods, events]
    verbs: [list]
  # Events on the objects that it looks after.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: endpoint-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [controller-config, hpa-configs, docker-registry-config, operator-status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: endpoint-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: endpoint-svc
subjects:
  - {kind: ServiceAccount, name: endpoint-svc, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: endpoint-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: endpoint-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: endpoint-svc
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: endpoint-svc}
      containers:
        - name: endpoint-svc
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/endpoint-svc]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: endpoint-svc
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: endpoint-svc}
            - name: NATS_CA_PEM
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ca.crt}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            timeoutSeconds: 10
            httpGet: {path: /readyz, port: http}
            periodSeconds: 1
            failureThreshold: 3600
          readinessProbe:
            timeoutSeconds: 10
            httpGet: {path: /readyz, port: http}
            periodSeconds: 10
          livenessProbe:
            timeoutSeconds: 10
            httpGet: {path: /healthz, port: http}
            initialDelaySeconds: 10
            periodSeconds: 10
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
