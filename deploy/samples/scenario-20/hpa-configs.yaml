# The autoscalers of all gateways and backends.
apiVersion: v1
kind: ConfigMap
metadata:
  name: hpa-configs
  namespace: wso2-system
data:
  # v2beta2 and v2: mgwMetrics counts. v2beta1: mgwMetricsV2beta1, in the older form, which is translated.
  hpaVersion: v2beta2
  mgwMaxReplicas: "8"
  # By CPU, and by requests per second as the adapter in prometheus-adapter.yaml names them. The larger answer counts.
  mgwMetrics: |
    - type: Resource
      resource:
        name: cpu
        target: {type: AverageValue, averageValue: 250m}
    - type: Pods
      pods:
        metric: {name: gateway_requests_per_second}
        target: {type: AverageValue, averageValue: "100"}
  targetEndpointMaxReplicas: "5"
