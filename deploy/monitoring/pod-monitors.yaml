# For the Prometheus Operator. Dashboards and rules need the labels job, namespace, pod, gateway and component.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: apim-gateways
  namespace: wso2-system
  labels: {app.kubernetes.io/part-of: apim-operator}
spec:
  namespaceSelector: {any: true}
  selector:
    matchExpressions: [{key: apim.wso2.com/gateway, operator: Exists}]
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: apim-gateways}
        - {action: replace, targetLabel: gateway, sourceLabels: [__meta_kubernetes_pod_label_apim_wso2_com_gateway]}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: apim-operator
  namespace: wso2-system
  labels: {app.kubernetes.io/part-of: apim-operator}
spec:
  namespaceSelector: {matchNames: [wso2-system, wso2]}
  selector:
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: In
        values: [watcher, security-svc, ratelimit-svc, endpoint-svc, api-svc, builder-svc, portal-svc, nats]
  podMetricsEndpoints:
    - port: http
      relabelings:
        - {action: replace, targetLabel: job, replacement: apim-operator}
        - {action: replace, targetLabel: component, sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]}
