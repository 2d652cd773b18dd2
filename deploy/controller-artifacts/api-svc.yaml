# api-svc: takes an API from its documents to a running gateway.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: api-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-api-svc
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, targetendpoints, securities, ratelimitings, sharedgateways]
    verbs: [get]
  # Before it deletes a document of an API that is gone, it looks whether another API names the document.
  - apiGroups: [wso2.com]
    resources: [apis]
    verbs: [list]
  - apiGroups: [wso2.com]
    resources: [apipolicies]
    verbs: [list]
  - apiGroups: [wso2.com]
    resources: [apis/status, sharedgateways/status]
    verbs: [patch]
  - apiGroups: [networking.istio.io, gateway.networking.k8s.io]
    resources: [gateways]
    verbs: [get]
  # Whether a backend's Service in another namespace exists and has the port. Without this rule, those are not checked.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list]
  # Which other API claims the same base path of a host.
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [list]
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [list]
  - apiGroups: [networking.istio.io]
    resources: [virtualservices]
    verbs: [list]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes]
    verbs: [list]
  # By which other namespaces permit APIs to name TargetEndpoints of theirs.
  - apiGroups: [gateway.networking.k8s.io]
    resources: [referencegrants]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-api-svc
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-api-svc
subjects:
  - {kind: ServiceAccount, name: api-svc, namespace: wso2-system}
---
# Bound in each namespace that has APIs or SharedGateways (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-api-svc-namespace
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # What the API portal lists, where it is installed.
  - apiGroups: [wso2.com]
    resources: [portalapis]
    verbs: [get, create, patch, delete]
  # Asked for by clusters that check who may make an object the owner of others (OwnerReferencesPermissionEnforcement).
  - apiGroups: [wso2.com]
    resources: [apis/finalizers, sharedgateways/finalizers]
    verbs: [update]
  # Reads documents and configuration, writes the inputs of the build.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, create, patch, delete]
  # Reads the products of security-svc and endpoint certificates, writes <api>-mgw-conf, <api>-credentials-<security> and mgw-replicas. It cannot list any.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch, delete]
  # Lists them to find a backend's Service that would select the gateway's pods.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, create, patch, delete]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, create, patch, delete]
  # What operatorMode and networkPolicies ask for.
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, networkpolicies]
    verbs: [get, create, patch, delete]
  # routes/custom-host: OpenShift asks for it where a Route says its host.
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [get, create, patch, delete]
  - apiGroups: [route.openshift.io]
    resources: [routes/custom-host]
    verbs: [create, update]
  - apiGroups: [networking.istio.io]
    resources: [virtualservices]
    verbs: [get, create, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes, backendtlspolicies]
    verbs: [get, create, patch, delete]
  - apiGroups: [networking.gke.io]
    resources: [healthcheckpolicies]
    verbs: [get, create, patch, delete]
  # Whether the pods of spec.definition.fromService have changed.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  # Why a Deployment is not available, and which pod to ask for a document.
  - apiGroups: [""]
    resources: [pods, events]
    verbs: [list]
  # An annotation makes the kubelet update the files of a gateway's pod at once.
  - apiGroups: [""]
    resources: [pods]
    verbs: [patch]
  # Events on the objects that it looks after.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: api-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # The configuration, the default Security, and what mgw-deployment-configs mounts everywhere. The administrator chooses the names.
  - apiGroups: [""]
    resources: [configmaps, secrets]
    verbs: [get]
  # The operator's own namespace. While that is being deleted, the loss of its Securities closes no gateway.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # The ConfigMaps claim-*, which record the API that holds each base path.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: api-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: api-svc
subjects:
  - {kind: ServiceAccount, name: api-svc, namespace: wso2-system}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: api-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: api-svc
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
            matchLabels: {app.kubernetes.io/name: api-svc}
      containers:
        - name: api-svc
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/api-svc]
          env:
            - name: NATS_URL
              value: nats://nats.wso2-system:4222
            - name: NATS_USER
              value: api-svc
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: api-svc}
            - name: NATS_CA_PEM
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ca.crt}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: TOOLKIT_IMAGE
              value: 172.30.0.1:5000/toolkit:latest
            - name: RUNTIME_IMAGE
              value: 172.30.0.1:5000/gateway:latest
            - name: KANIKO_IMAGE
              value: 172.30.0.1:5000/kaniko:latest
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
            requests: {cpu: 200m, memory: 16Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
