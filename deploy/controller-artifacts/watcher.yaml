# watcher: tells the other services, over the bus, which objects to look at again.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-watcher
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, targetendpoints, securities, ratelimitings, sharedgateways, portalapis, eventsubscribers, apipolicies]
    verbs: [list, watch]
  # What the operator made, and the Services of backends. Rights cannot be limited to a label.
  - apiGroups: [""]
    resources: [services, pods]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [list, watch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, networkpolicies]
    verbs: [list, watch]
  # Where OpenShift or Istio are installed.
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [list, watch]
  - apiGroups: [networking.istio.io]
    resources: [virtualservices, gateways]
    verbs: [list, watch]
  - apiGroups: [serving.knative.dev]
    resources: [services]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [referencegrants, httproutes, backendtlspolicies]
    verbs: [list, watch]
  - apiGroups: [networking.gke.io]
    resources: [healthcheckpolicies]
    verbs: [list, watch]
  # It asks for their metadata alone and never sees a value; rights cannot be limited to that.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  # Which namespaces lack the RoleBindings of services.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-watcher
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-watcher
subjects:
  - {kind: ServiceAccount, name: watcher, namespace: wso2-system}
---
# Bound in each namespace that has APIs or Securities (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-watcher-namespace
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
rules:
  # Their metadata alone, as for ConfigMaps.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  # Watched only while an API of the namespace has spec.definition.fromService.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: apim-watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-watcher-namespace
subjects:
  - {kind: ServiceAccount, name: watcher, namespace: wso2-system}
---
# The owner of the RoleBindings that the watcher creates: deleting it deletes them. 30-binder.yaml gives it to the watcher.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-binder
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [create, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [apim-api-svc-namespace, apim-builder-svc-namespace, apim-endpoint-svc-namespace, apim-nats-namespace,
      apim-ratelimit-svc-namespace, apim-security-svc-namespace, apim-watcher-namespace]
    verbs: [bind]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [apim-binder]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
rules:
  # Which of the replicas watches. The right to create cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [apim-watcher]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: watcher
subjects:
  - {kind: ServiceAccount, name: watcher, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: watcher}
  template:
    metadata:
      labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: watcher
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
            matchLabels: {app.kubernetes.io/name: watcher}
      containers:
        - name: watcher
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/watcher]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: watcher
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: watcher}
            - name: NATS_CA_PEM
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ca.crt}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # The same as in api-svc.yaml: after an upgrade, APIs whose status names other images are reconciled.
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
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: watcher
  namespace: wso2-system
  labels: {app.kubernetes.io/name: watcher, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: watcher}
