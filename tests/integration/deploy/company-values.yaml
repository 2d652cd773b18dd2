registry: {existingSecret: pusher, existingPullSecret: reader}
images: {nats: "mirror.example/nats:2"}
proxy: {url: "http://proxy.example:3128", noProxy: [.corp.example]}
bus: {replicas: 3}
monitoring: {podMonitors: true}
portal:
  url: https://portal.example.com:8443
  service: {type: ClusterIP}
  ingress: {enabled: true, className: contour}
  httpRoute: {enabled: true, parentRefs: [{name: public, namespace: edge}]}
components:
  common:
    labels: {team: platform}
    podAnnotations: {example.com/logs: json}
    nodeSelector: {pool: system}
    tolerations: [{key: system, operator: Exists}]
    priorityClassName: platform
    env: [{name: TZ, value: UTC}]
  api-svc:
    replicas: 3
    nodeSelector: {pool: large}
    resources: {limits: {memory: 2Gi}}
  endpoint-svc:
    autoscaling: {type: hpa, maxReplicas: 6}
  builder-svc:
    serviceAccountAnnotations: {example.com/role: lookup}
    volumes: [{name: bundle, configMap: {name: bundle}}]
    volumeMounts: [{name: bundle, mountPath: /etc/ssl/certs}]
  nats:
    env: [{name: GOMEMLIMIT, value: 400MiB}]
    sidecarResources: {requests: {cpu: 50m}}
  builds:
    workloadIdentity: true
    allowMetadataServer: true
    serviceAccountAnnotations: {example.com/role: push}
    podLabels: {identity: "true"}
    resources: {requests: {memory: 256Mi}, limits: {cpu: 1}}
  gateways:
    nodeSelector: {pool: edge}
    resources: {limits: {memory: 256Mi}}
    serviceAnnotations: {example.com/scheme: internal}
extraObjects:
  - {apiVersion: v1, kind: Secret, metadata: {name: reader, namespace: wso2}}
