world: {root: {kind: RateLimiting, namespace: online, name: five}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: five, namespace: online, uid: uid-five, generation: 1, resourceVersion: "3"}
spec: {type: advance, timeUnit: second, unitTime: 1, requestCount: {limit: 5}}
