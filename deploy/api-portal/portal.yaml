# The API portal and its token service. It faces people: it writes in its own namespace and, of the operator's, one ConfigMap;
# elsewhere it reads APIs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: portal-svc
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-portal-svc
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [apis, portalapis]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-portal-svc
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-portal-svc
subjects:
  - {kind: ServiceAccount, name: portal-svc, namespace: wso2}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portal-svc
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [portalapis, portalapplications]
    verbs: [get, list, watch, create, patch, delete]
  # Its keys, its certificate, imported projects.
  - apiGroups: [""]
    resources: [secrets, configmaps]
    verbs: [get, list, watch, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portal-svc
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: portal-svc
subjects:
  - {kind: ServiceAccount, name: portal-svc, namespace: wso2}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portal-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # How gateways trust the portal.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [portal]
    verbs: [get, create, patch]
  # Its own password on the message bus.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [apim-bus-portal]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portal-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: portal-svc
subjects:
  - {kind: ServiceAccount, name: portal-svc, namespace: wso2}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portal-status-reader
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
rules:
  # api-svc copies the ConfigMaps portal-status-… into the status of their APIs.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portal-status-reader
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: portal-status-reader
subjects:
  - {kind: ServiceAccount, name: api-svc, namespace: wso2-system}
---
apiVersion: v1
kind: Service
metadata:
  name: wso2apim
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  type: NodePort
  selector: {app.kubernetes.io/name: portal-svc}
  ports:
    - {name: https, port: 9443, targetPort: 9443, nodePort: 32001}
    - {name: https-gateway, port: 8243, targetPort: 8243, nodePort: 32003}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: portal-svc
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: portal-svc}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: https}, {port: https-gateway}]
    - from:
        - namespaceSelector:
            matchLabels: {apim.wso2.com/monitoring: "true"}
      ports: [{port: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wso2apim
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  # No replicas: applying this again does not undo kubectl scale or an autoscaler.
  selector:
    matchLabels: {app.kubernetes.io/name: portal-svc}
  template:
    metadata:
      labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: portal-svc
      enableServiceLinks: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: portal-svc}
      containers:
        - name: portal-svc
          image: 172.30.0.1:5000/portal:latest
          command: [/usr/bin/portal-svc]
          env:
            # Where people reach it. It is also the issuer of its tokens: after a change, older tokens are refused.
            - {name: PORTAL_URL, value: "https://wso2apim:32001"}
            - {name: NATS_URL, value: "nats://nats.wso2-system:4222"}
            - name: PORTAL_NAMESPACE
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
          volumeMounts:
            - {name: run, mountPath: /run/portal}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
        - name: nginx
          image: 172.30.0.1:5000/portal:latest
          command: [/usr/bin/portal-launcher, /usr/sbin/nginx, -c, /etc/portal/nginx.conf, -e, stderr]
          ports:
            - {name: https, containerPort: 9443}
            - {name: https-gateway, containerPort: 8243}
          startupProbe:
            timeoutSeconds: 10
            httpGet: {path: /openapi.json, port: https, scheme: HTTPS}
            periodSeconds: 1
            failureThreshold: 3600
          readinessProbe:
            timeoutSeconds: 10
            httpGet: {path: /openapi.json, port: https, scheme: HTTPS}
            periodSeconds: 10
          volumeMounts:
            - {name: run, mountPath: /run/portal}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - name: run
          emptyDir: {sizeLimit: 512Mi}
