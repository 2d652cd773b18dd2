# Scales each service by the length of its queue, with KEDA in namespace keda. See deploy/README.md.
# KEDA reads the monitoring port of the bus: set monitoring to "open" in ConfigMap bus-config (docs/how-to/manage-bus-access.md).
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: nats-keda, namespace: wso2-system}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: nats}
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: keda}
      ports: [{port: monitor}]
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: security-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {name: security-svc}
  minReplicaCount: 1
  maxReplicaCount: 4
  triggers:
    - type: nats-jetstream
      metadata: {natsServerMonitoringEndpoint: "nats-headless.wso2-system:8222", account: APIM, stream: WORK, consumer: security-svc, lagThreshold: "200"}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: ratelimit-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {name: ratelimit-svc}
  minReplicaCount: 1
  maxReplicaCount: 4
  triggers:
    - type: nats-jetstream
      metadata: {natsServerMonitoringEndpoint: "nats-headless.wso2-system:8222", account: APIM, stream: WORK, consumer: ratelimit-svc, lagThreshold: "200"}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: endpoint-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {name: endpoint-svc}
  minReplicaCount: 1
  maxReplicaCount: 4
  triggers:
    - type: nats-jetstream
      metadata: {natsServerMonitoringEndpoint: "nats-headless.wso2-system:8222", account: APIM, stream: WORK, consumer: endpoint-svc, lagThreshold: "200"}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: api-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {name: api-svc}
  minReplicaCount: 1
  maxReplicaCount: 4
  triggers:
    - type: nats-jetstream
      metadata: {natsServerMonitoringEndpoint: "nats-headless.wso2-system:8222", account: APIM, stream: WORK, consumer: api-svc, lagThreshold: "200"}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: builder-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {name: builder-svc}
  minReplicaCount: 1
  maxReplicaCount: 4
  triggers:
    - type: nats-jetstream
      metadata: {natsServerMonitoringEndpoint: "nats-headless.wso2-system:8222", account: APIM, stream: WORK, consumer: builder-svc, lagThreshold: "200"}
