world: {root: {kind: RateLimiting, namespace: online, name: users}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: users, namespace: online, uid: uid-users, generation: 1, resourceVersion: "3"}
spec:
  type: advance
  timeUnit: min
  unitTime: 1
  requestCount: {limit: 10}
  per: {claim: sub}
  overrides: [{value: "customer: \"42\"", limit: 1000}]
