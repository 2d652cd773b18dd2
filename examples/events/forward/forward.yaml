# Needs namespace apim-events, and in it Secret company-nats with TARGET_URL (docs/how-to/subscribe-to-events.md).
apiVersion: wso2.com/v1alpha1
kind: EventSubscriber
metadata: {name: forward}
spec:
  namespaces: ["*"]
  secretNamespace: apim-events
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: forward, namespace: apim-events}
spec:
  selector:
    matchLabels: {app: forward}
  template:
    metadata:
      labels: {app: forward, apim.wso2.com/events: subscriber}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: forward
          image: registry.example/forward:1 # built from the Dockerfile of this folder
          envFrom: [secretRef: {name: forward-events}, secretRef: {name: company-nats}]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
