# Scales each service by the length of its queue, with Prometheus and its adapter. See deploy/README.md.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: security-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: security-svc}
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: {name: workqueue_depth, selector: {matchLabels: {app_kubernetes_io_name: security-svc}}}
        target: {type: AverageValue, averageValue: "200"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: ratelimit-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: ratelimit-svc}
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: {name: workqueue_depth, selector: {matchLabels: {app_kubernetes_io_name: ratelimit-svc}}}
        target: {type: AverageValue, averageValue: "200"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: endpoint-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: endpoint-svc}
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: {name: workqueue_depth, selector: {matchLabels: {app_kubernetes_io_name: endpoint-svc}}}
        target: {type: AverageValue, averageValue: "200"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: api-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: api-svc}
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: {name: workqueue_depth, selector: {matchLabels: {app_kubernetes_io_name: api-svc}}}
        target: {type: AverageValue, averageValue: "200"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: builder-svc, namespace: wso2-system}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: builder-svc}
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: {name: workqueue_depth, selector: {matchLabels: {app_kubernetes_io_name: builder-svc}}}
        target: {type: AverageValue, averageValue: "200"}
