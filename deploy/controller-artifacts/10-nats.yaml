# The message bus. It carries the names of objects to look at again and nothing else: to lose it delays work and spoils none.
#
# deploy/bus/three makes it three servers (docs/how-to/scale-the-operator.md).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
automountServiceAccountToken: false
---
# For bus-access. It creates the Secrets of subscribers and replaces them, but cannot read any.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-nats
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [wso2.com]
    resources: [eventsubscribers]
    verbs: [list, watch]
  # Their metadata: the gateways of each namespace get a user.
  - apiGroups: [wso2.com]
    resources: [apis, sharedgateways]
    verbs: [list, watch]
  - apiGroups: [wso2.com]
    resources: [eventsubscribers/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: apim-nats
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: apim-nats
subjects:
  - {kind: ServiceAccount, name: nats, namespace: wso2-system}
---
# Bound in each namespace that has the Secret of an EventSubscriber (docs/rights.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: apim-nats-namespace
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create, delete]
---
# The passwords, certificate and settings of the bus, which are created unless they exist.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
rules:
  # The right to create cannot be limited to a name, because a name that does not exist yet is not in the URL.
  - apiGroups: [""]
    resources: [secrets, configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [bus-config]
    verbs: [get, patch]
  # The Secrets of EventSubscribers get the labels in inheritedLabels.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [controller-config, operator-status]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [apim-bus-credentials, apim-bus-portal, apim-bus-tls]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: nats
subjects:
  - {kind: ServiceAccount, name: nats, namespace: wso2-system}
---
# The text below is deploy/bus/nats.conf; deploy/bus/embed.sh puts it here.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nats-config
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
data:
  nats.conf: |
    # begin deploy/bus/nats.conf
    # The bus' server. Every program has a user of its own that may do what it does and nothing else; all else is refused.
    # tests/integration/lib/bus/test_permissions.c holds this file against what the programs really do.
    listen: 0.0.0.0:4222
    http: 127.0.0.1:8222
    max_payload: 128KB

    # Each acknowledged message is on the disk. The streams' ceilings (lib/bus/topology.c) add up to 624 MB.
    # bus-access keeps the stream of quotas below 128 MB.
    jetstream { store_dir: /data, max_mem: 16MB, max_file: 900MB, sync_interval: always }

    # bus-access writes the included files. For a server without it, remove those lines.
    include ../nats-access/monitoring.conf
    include ../nats-access/tls.conf

    authorization { timeout: 5 }
    system_account: SYSTEM

    # For deploy/bus/streams.sh.
    BACKUP_PERMISSIONS: {
      publish: [
        "$JS.API.INFO", "$JS.API.STREAM.NAMES", "$JS.API.STREAM.INFO.*", "$JS.API.STREAM.DELETE.*",
        "$JS.API.STREAM.SNAPSHOT.*", "$JS.API.STREAM.RESTORE.*", "$JS.SNAPSHOT.>"
      ]
      subscribe: ["_INBOX.backup.>"]
    }

    accounts {
      APIM {
        jetstream: enabled
        # For the accounts below, which this file and bus-access define.
        exports: [
          { stream: "evt.>" }
          { stream: "mirror.>" }
          { service: "$JS.API.CONSUMER.CREATE.EVT" }
          { service: "$JS.API.CONSUMER.CREATE.EVT.>" }
          { service: "$JS.FC.>" }
          { service: "evt.usage.>" }
          { service: "$JS.API.DIRECT.GET.EVT", response_type: stream }
        ]
        users: [
          # Says what is to be looked at again; keeps the streams and consumers as they should be. Reads only how full they are.
          { user: watcher, password: $WATCHER_PASSWORD, permissions: {
              publish: [
                "cr.>", "job.>",
                "$JS.API.STREAM.CREATE.WORK", "$JS.API.STREAM.UPDATE.WORK",
                "$JS.API.STREAM.CREATE.EVT", "$JS.API.STREAM.UPDATE.EVT",
                "$JS.API.STREAM.CREATE.USAGE", "$JS.API.STREAM.UPDATE.USAGE",
                "$JS.API.STREAM.CREATE.TOTALS", "$JS.API.STREAM.UPDATE.TOTALS",
                "$JS.API.STREAM.CREATE.BILLS", "$JS.API.STREAM.UPDATE.BILLS",
                "$JS.API.STREAM.CREATE.DLQ", "$JS.API.STREAM.UPDATE.DLQ",
                "$JS.API.STREAM.NAMES", "$JS.API.STREAM.INFO.*", "$JS.API.DIRECT.GET.TOTALS.totals.cursor",
                "$JS.API.CONSUMER.CREATE.WORK.*", "$JS.API.CONSUMER.DELETE.WORK.*", "$JS.API.CONSUMER.INFO.WORK.*"
              ]
              subscribe: ["_INBOX.watcher.>"]
          } }

          # Each of the five takes and acknowledges what its own consumer brings.
          { user: security-svc, password: $SECURITY_SVC_PASSWORD, permissions: {
              publish: [
                "$JS.API.CONSUMER.MSG.NEXT.WORK.security-svc", "$JS.API.CONSUMER.INFO.WORK.security-svc",
                "$JS.ACK.WORK.security-svc.>", "$JS.ACK.*.*.WORK.security-svc.>"
              ]
              subscribe: ["_INBOX.security-svc.>"]
          } }
          { user: ratelimit-svc, password: $RATELIMIT_SVC_PASSWORD, permissions: {
              publish: [
                "$JS.API.CONSUMER.MSG.NEXT.WORK.ratelimit-svc", "$JS.API.CONSUMER.INFO.WORK.ratelimit-svc",
                "$JS.ACK.WORK.ratelimit-svc.>", "$JS.ACK.*.*.WORK.ratelimit-svc.>"
              ]
              subscribe: ["_INBOX.ratelimit-svc.>"]
          } }
          { user: endpoint-svc, password: $ENDPOINT_SVC_PASSWORD, permissions: {
              publish: [
                "$JS.API.CONSUMER.MSG.NEXT.WORK.endpoint-svc", "$JS.API.CONSUMER.INFO.WORK.endpoint-svc",
                "$JS.ACK.WORK.endpoint-svc.>", "$JS.ACK.*.*.WORK.endpoint-svc.>",
                "evt.endpoint.>", "$JS.API.DIRECT.GET.EVT"
              ]
              subscribe: ["_INBOX.endpoint-svc.>"]
          } }
          { user: api-svc, password: $API_SVC_PASSWORD, permissions: {
              publish: [
                "$JS.API.CONSUMER.MSG.NEXT.WORK.api-svc", "$JS.API.CONSUMER.INFO.WORK.api-svc",
                "$JS.ACK.WORK.api-svc.>", "$JS.ACK.*.*.WORK.api-svc.>",
                "build.request.>", "evt.api.>", "evt.deploy.>", "$JS.API.DIRECT.GET.EVT"
              ]
              subscribe: ["_INBOX.api-svc.>"]
          } }
          { user: builder-svc, password: $BUILDER_SVC_PASSWORD, permissions: {
              publish: [
                "$JS.API.CONSUMER.MSG.NEXT.WORK.builder-svc", "$JS.API.CONSUMER.INFO.WORK.builder-svc",
                "$JS.ACK.WORK.builder-svc.>", "$JS.ACK.*.*.WORK.builder-svc.>",
                "build.result.>", "build.request.>", "evt.build.>", "$JS.API.DIRECT.GET.EVT"
              ]
              subscribe: ["_INBOX.builder-svc.>"]
          } }

          # The API portal: events about subscriptions and keys; totals of usage.
          { user: portal-svc, password: $PORTAL_SVC_PASSWORD, permissions: {
              publish: [
                "evt.portal.>", "totals.>", "bills.>",
                "$JS.API.DIRECT.GET.USAGE", "$JS.API.STREAM.INFO.USAGE", "$JS.API.DIRECT.GET.TOTALS", "$JS.API.STREAM.INFO.TOTALS",
                "$JS.API.DIRECT.GET.BILLS", "$JS.API.STREAM.INFO.BILLS", "$JS.API.STREAM.PURGE.BILLS"
              ]
              subscribe: ["_INBOX.portal-svc.>"]
          } }

          { user: backup, password: $BACKUP_PASSWORD, permissions: $BACKUP_PERMISSIONS }

          # Gateways on a bus without bus-access, and those of the first release. Others have a user for their namespace.
          { user: gateway, password: $GATEWAY_PASSWORD, permissions: {
              publish: ["evt.usage.>"]
              subscribe: ["_INBOX.gateway.>"]
          } }
        ]
      }

      # A user for each namespace with APIs. APIM stores the usage. It does not export again what came by a service, so readers
      # import from here as well.
      GATEWAYS {
        exports: [{ stream: "evt.usage.>" }]
        imports: [{ service: { account: APIM, subject: "evt.usage.>" } }]
        include ../nats-access/gateways.conf
      }

      # The stream of quotas. Gateways reach it only through bus-access (bus-access/quota/quota.h).
      QUOTAS {
        jetstream: enabled
        exports: [
          { service: "store.*.quotas.>", response_threshold: "10s" }
          { service: "store.*.read", response_threshold: "10s", response_type: stream }
        ]
        users: [
          { user: quota-store, password: $BUS_ACCESS_PASSWORD }
          { user: backup-quotas, password: $BACKUP_PASSWORD, permissions: $BACKUP_PERMISSIONS }
        ]
      }

      # For administrators and `apictl events`: all events, live and stored.
      OBSERVER {
        imports: [
          { stream: { account: APIM, subject: "evt.>" } }
          { stream: { account: GATEWAYS, subject: "evt.usage.>" } }
          { service: { account: APIM, subject: "$JS.API.DIRECT.GET.EVT" } }
        ]
        users: [
          { user: observer, password: $OBSERVER_PASSWORD, permissions: {
              publish: ["$JS.API.DIRECT.GET.EVT"]
              subscribe: ["evt.>", "_INBOX.>"]
          } }
        ]
      }

      SYSTEM {
        users: [
          { user: bus-access, password: $BUS_ACCESS_PASSWORD, permissions: {
              publish: ["$SYS.REQ.SERVER.*.RELOAD", "$SYS.REQ.SERVER.*.HEALTHZ"]
              subscribe: ["_INBOX.bus-access.>"]
          } }
        ]
      }

      # An account for each EventSubscriber, and one for the quotas of each namespace.
      include ../nats-access/subscribers.conf
    }
    # end deploy/bus/nats.conf
---
apiVersion: v1
kind: Service
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
spec:
  selector: {app.kubernetes.io/name: nats}
  ports:
    # The server speaks first, so a service mesh cannot detect the protocol.
    - {name: client, port: 4222, targetPort: client, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: nats-headless
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: nats}
  ports:
    - {name: client, port: 4222, targetPort: client, appProtocol: tcp}
    - {name: monitor, port: 8222, targetPort: monitor}
---
# The pods that may connect to the bus, where the cluster's network enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: nats}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/part-of: apim-operator}
    # Gateways of all namespaces, which tell how they are used.
    - from:
        - namespaceSelector: {}
          podSelector:
            matchExpressions: [{key: apim.wso2.com/gateway, operator: Exists}]
      ports: [{port: client}]
    # Subscribers of events.
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {apim.wso2.com/events: subscriber}
      ports: [{port: client}]
    # The API portal, in its own namespace.
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {app.kubernetes.io/name: portal-svc}
      ports: [{port: client}]
    # Prometheus, for the metrics of bus-access.
    - from:
        - namespaceSelector:
            matchLabels: {apim.wso2.com/monitoring: "true"}
      ports: [{port: http}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
spec:
  serviceName: nats-headless
  replicas: 1
  # One at a time would also mean: never a new pod while an old one is broken, not even to mend it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: nats}
  template:
    metadata:
      labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
      annotations:
        kubectl.kubernetes.io/default-container: nats
        # The server reads its configuration when it starts: a change has to restart it.
        apim.wso2.com/config-hash: "656c08cf8f2a5c8c"
    spec:
      serviceAccountName: nats
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: nats}
      initContainers:
        - name: credentials
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/apictl, system, init]
          env:
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          volumeMounts:
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
        - name: prepare
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/bus-access, prepare]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - {name: NATS_URL, value: "nats://127.0.0.1:4222"}
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: bus-access}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          volumeMounts:
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            - {name: access, mountPath: /etc/nats-access}
            - {name: data, mountPath: /data}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: nats
          image: 172.30.0.1:5000/nats:latest
          args: [--config, /etc/nats/nats.conf]
          env:
            # The server caches blocks of streams until the next garbage collection.
            - {name: GOGC, value: "40"}
            # A million bytes for each MiB: 95 % of the container's limit.
            - name: MEMORY_LIMIT_MIB
              valueFrom:
                resourceFieldRef: {resource: limits.memory, divisor: 1Mi}
            - {name: GOMEMLIMIT, value: $(MEMORY_LIMIT_MIB)000000}
            - name: WATCHER_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: watcher}
            - name: SECURITY_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: security-svc}
            - name: RATELIMIT_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: ratelimit-svc}
            - name: ENDPOINT_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: endpoint-svc}
            - name: API_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: api-svc}
            - name: BUILDER_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: builder-svc}
            - name: PORTAL_SVC_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: portal-svc}
            - name: GATEWAY_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: gateway}
            - name: BUS_ACCESS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: bus-access}
            - name: BACKUP_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: backup}
            # For people: may read evt.>
            - name: OBSERVER_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: observer}
          ports:
            - {name: client, containerPort: 4222}
            - {name: monitor, containerPort: 8222}
          # The monitoring port is closed to the kubelet, too. bus-access answers whether this server is reachable and can write.
          readinessProbe:
            timeoutSeconds: 10
            httpGet: {path: /readyz, port: 8080}
            periodSeconds: 2
          livenessProbe:
            timeoutSeconds: 10
            httpGet: {path: /readyz, port: 8080}
            initialDelaySeconds: 10
            periodSeconds: 10
            failureThreshold: 6
          volumeMounts:
            - {name: config, mountPath: /etc/nats, readOnly: true}
            - {name: access, mountPath: /etc/nats-access, readOnly: true}
            - {name: data, mountPath: /data}
          resources:
            # The indexes of full streams take this memory, even while the bus is idle.
            requests: {cpu: 200m, memory: 320Mi}
            # 256Mi are for the gateways, and 512Mi for the indexes and cached blocks of a full volume.
            limits: {memory: 768Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
        - name: bus-access
          image: 172.30.0.1:5000/operator:latest
          command: [/usr/bin/bus-access]
          ports:
            - {name: http, containerPort: 8080}
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - {name: NATS_URL, value: "nats://127.0.0.1:4222"}
            - name: NATS_PASSWORD
              valueFrom:
                secretKeyRef: {name: apim-bus-credentials, key: bus-access}
            - name: SYSTEM_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          volumeMounts:
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            - {name: access, mountPath: /etc/nats-access}
            - {name: data, mountPath: /data}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - name: access
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        - name: config
          configMap: {name: nats-config}
        # The server itself has no token.
        - name: token
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 3600}
              - configMap:
                  name: kube-root-ca.crt
                  items: [{key: ca.crt, path: ca.crt}]
              - downwardAPI:
                  items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
