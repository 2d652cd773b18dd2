# From 80 to 81, a moment ago: an API whose gateways were built before still calls 80.
world: {root: {kind: TargetEndpoint, namespace: online, name: products-pj}}
---
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata: {name: products-pj, namespace: online, uid: uid-products-pj, generation: 2, resourceVersion: "31"}
spec:
  protocol: http
  port: 81
  targetPort: 9090
  deploy: {name: products-pj-service, dockerImage: "registry.example/products:1.0.0"}
---
apiVersion: v1
kind: Service
metadata:
  name: products-pj
  namespace: online
  uid: uid-service
  ownerReferences: [{kind: TargetEndpoint, name: products-pj, uid: uid-products-pj, controller: true}]
spec: {ports: [{name: http-port, port: 80, targetPort: http-port, protocol: TCP}]}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store, namespace: shop, generation: 1}
status:
  observedGeneration: 1
  conditions: [{type: Ready, status: "True", reason: Ready, lastTransitionTime: "2026-01-01T00:00:00Z"}]
  dependencies: [{kind: TargetEndpoint, namespace: online, name: products-pj, resourceVersion: "30"}]
  children: [{kind: Deployment, name: store}]
