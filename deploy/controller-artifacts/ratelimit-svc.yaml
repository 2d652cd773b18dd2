# ratelimit-svc: turns the RateLimiting objects of a namespace into its policy document.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ratelimit-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-ratelimit-svc
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [ratelimitings]
    verbs: [get, list]
  - apiGroups: [wso2.com]
    resources: [ratelimitings/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-ratelimit-svc
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-ratelimit-svc
subjects:
  - {kind: ServiceAccount, name: ratelimit-svc, namespace: wso2-system}
---
# Bound in each namespace that has RateLimitings (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-ratelimit-svc-namespace
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [policy-configmap, policy-configmap-callers, policy-configmap-keeper]
    verbs: [get, create, patch, delete]
  # Events on the objects that it looks after.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ratelimit-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [controller-config, operator-status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ratelimit-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ratelimit-svc
subjects:
  - {kind: ServiceAccount, name: ratelimit-svc, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ratelimit-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: ratelimit-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: ratelimit-svc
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
            matchLabels: {app.kubernetes.io/name: ratelimit-svc}
      containers:
        - name: ratelimit-svc
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/ratelimit-svc]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: ratelimit-svc
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ratelimit-svc}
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
