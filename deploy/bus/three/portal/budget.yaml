apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: portal-svc
  namespace: wso2
  labels: {app.kubernetes.io/name: portal-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: portal-svc}
