# The registry that quickstart.sh starts for a trial. The script creates the namespace, and fills in the image.
#
#   builds --push--> port 5000 --> volume <-- port 5001 <-- mirror on 127.0.0.1:5095 <--pull-- each node
#
# Nodes pull through a mirror, because containerd and Docker accept a registry without TLS only on a loopback address.
apiVersion: v1
kind: ConfigMap
metadata: {name: registry}
data:
  writable.yml: |
    version: 0.1
    log: {level: warn}
    http: {addr: ":5000"}
    storage:
      filesystem: {rootdirectory: /var/lib/registry}
      delete: {enabled: true}
  read-only.yml: |
    version: 0.1
    log: {level: warn, accesslog: {disabled: true}}
    http: {addr: ":5001"}
    storage:
      filesystem: {rootdirectory: /var/lib/registry}
      maintenance: {readonly: {enabled: true}, uploadpurging: {enabled: false}}
  mirror.yml: |
    version: 0.1
    log: {level: warn, accesslog: {disabled: true}}
    http: {addr: "127.0.0.1:5095"}
    storage:
      filesystem: {rootdirectory: /var/lib/registry}
      delete: {enabled: true} # lets the cache expire
    proxy: {remoteurl: "http://registry.apim-trial-registry.svc:5001"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: registry}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 2Gi}
---
apiVersion: v1
kind: Service
metadata: {name: registry}
spec:
  selector: {app.kubernetes.io/name: registry}
  ports:
    - {name: writable, port: 5000}
    - {name: read-only, port: 5001}
---
# No selector matches the mirrors, because they use the nodes' addresses. They have a read-only port, which is open to all.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: registry}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: registry}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 5001}]
    - ports: [{port: 5000}]
      from:
        - namespaceSelector:
            matchExpressions:
              - {key: kubernetes.io/metadata.name, operator: In, values: [wso2-system, wso2-builds]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: registry}
spec:
  strategy: {type: Recreate} # only one node can mount the volume
  selector:
    matchLabels: {app.kubernetes.io/name: registry}
  template:
    metadata:
      labels: {app.kubernetes.io/name: registry}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # the registry would read REGISTRY_PORT as a setting
      nodeSelector: {kubernetes.io/os: linux}
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: writable
          image: REGISTRY_IMAGE
          args: [serve, /config/writable.yml]
          readinessProbe: {tcpSocket: {port: 5000}, periodSeconds: 2}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: images, mountPath: /var/lib/registry}
        - name: read-only
          image: REGISTRY_IMAGE
          args: [serve, /config/read-only.yml]
          readinessProbe: {tcpSocket: {port: 5001}, periodSeconds: 2}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: images, mountPath: /var/lib/registry, readOnly: true}
      volumes:
        - {name: config, configMap: {name: registry}}
        - {name: images, persistentVolumeClaim: {claimName: registry}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: mirror
  labels: {app.kubernetes.io/name: mirror}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: mirror}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mirror}
    spec:
      # Unlike a node port or a host port, the host's network reaches loopback with every network plugin and kube-proxy mode.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: mirror
          image: REGISTRY_IMAGE
          args: [serve, /config/mirror.yml]
          readinessProbe: {tcpSocket: {host: 127.0.0.1, port: 5095}, periodSeconds: 2}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: cache, mountPath: /var/lib/registry}
      volumes:
        - {name: config, configMap: {name: registry}}
        - {name: cache, emptyDir: {}}
