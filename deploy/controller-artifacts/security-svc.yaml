# security-svc: turns Security objects into the policies and keys that gateways are built with.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-security-svc
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [securities]
    verbs: [get, list]
  - apiGroups: [wso2.com]
    resources: [securities/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-security-svc
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-security-svc
subjects:
  - {kind: ServiceAccount, name: security-svc, namespace: wso2-system}
---
# Bound in each namespace that has Securities (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-security-svc-namespace
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # Asked for by clusters that check who may make an object the owner of others (OwnerReferencesPermissionEnforcement).
  - apiGroups: [wso2.com]
    resources: [securities/finalizers]
    verbs: [update]
  # Reads the Secrets that a Security names, writes <security>-security. Names are the users' to choose.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch, delete]
  # Events on the objects that it looks after.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # The operator's configuration, to say in operator-status what is wrong with it; and how the API portal is trusted. The right to create cannot be limited to a name.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [controller-config, apim-config, docker-registry-config, hpa-configs, kaniko-arguments, ingress-configs, route-configs,
      istio-configs, gateway-configs, mgw-deployment-configs, analytics-config, portal]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [operator-status]
    verbs: [get, patch, delete]
  # The default Security of an installation by Helm.
  - apiGroups: [wso2.com]
    resources: [securities]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: security-svc
subjects:
  - {kind: ServiceAccount, name: security-svc, namespace: wso2-system}
---
# For the default Security, and the key that API keys are derived from.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: apim-security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-security-svc-namespace
subjects:
  - {kind: ServiceAccount, name: security-svc, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: security-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: security-svc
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
            matchLabels: {app.kubernetes.io/name: security-svc}
      containers:
        - name: security-svc
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/security-svc]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: security-svc
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: security-svc}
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
