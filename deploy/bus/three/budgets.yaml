apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nats
  namespace: wso2-system
  labels: {app.kubernetes.io/name: nats, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: nats}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: security-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: security-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: security-svc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ratelimit-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: ratelimit-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: ratelimit-svc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: endpoint-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: endpoint-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: endpoint-svc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: api-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: api-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: api-svc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: builder-svc
  namespace: wso2-system
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: builder-svc}
