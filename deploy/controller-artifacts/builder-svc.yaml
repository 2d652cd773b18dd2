# builder-svc: builds gateway images with Kaniko Jobs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: builder-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-builder-svc
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, sharedgateways]
    verbs: [get, list]
  # To limit how many builds run at a time.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-builder-svc
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-builder-svc
subjects:
  - {kind: ServiceAccount, name: builder-svc, namespace: wso2-system}
---
# Bound in each namespace that has APIs (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-builder-svc-namespace
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # Asked for by clusters that check who may make an object the owner of others (OwnerReferencesPermissionEnforcement).
  - apiGroups: [wso2.com]
    resources: [apis/finalizers]
    verbs: [update]
  # Reads the build's inputs, notes its result beside them; lists those that wait, by label.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, patch]
  # Lists them to hold how many run at a time.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, create, patch, delete]
  # How a build ended, and the last lines of its log: both stand in the pod's status.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Copies the inputs of a build to buildNamespace.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
  # Brings the registry's credentials to where the Job runs.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [docker-registry-credentials]
    verbs: [get, create, patch, delete]
  # Removes them with the namespace's last API.
  - apiGroups: [""]
    resources: [secrets, services]
    resourceNames: [mgw-replicas]
    verbs: [get, delete]
  # Keeps them if a gateway has outlived its API.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [list]
  # Events on the objects that it looks after; those of a Job say why it may not make a pod.
  - apiGroups: [""]
    resources: [events]
    verbs: [list, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: builder-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
  # The registry's credentials as the administrator stored them. If imagePushSecretName or imagePullSecretName of
  # controller-config names another Secret, add it here.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [docker-secret, docker-pull-secret, docker-registry-credentials, aws-credentials, google-application-credentials]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: builder-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: builder-svc
subjects:
  - {kind: ServiceAccount, name: builder-svc, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: builder-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: builder-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: builder-svc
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
            matchLabels: {app.kubernetes.io/name: builder-svc}
      containers:
        - name: builder-svc
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/builder-svc]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: builder-svc
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: builder-svc}
            - name: NATS_CA_PEM
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ca.crt}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: KANIKO_IMAGE
              value: 172.30.0.1:5000/kaniko:latest
            # The same as in api-svc.yaml.
            - name: TOOLKIT_IMAGE
              value: 172.30.0.1:5000/toolkit:latest
            - name: RUNTIME_IMAGE
              value: 172.30.0.1:5000/gateway:latest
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
            requests: {cpu: 100m, memory: 16Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
