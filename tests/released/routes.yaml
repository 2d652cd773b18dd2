# An API without a document, whose tokens are signed with a shared key, and an API with routes beside a document.
# Both need a stage of version 9.
apiVersion: v1
kind: Secret
metadata: {name: boutique-env, namespace: market}
stringData: {JWT_SECRET: test-value-that-the-boutique-signs-with}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: login, namespace: market}
spec:
  type: JWT
  audience: boutique
  sharedKey: {secret: boutique-env, entry: JWT_SECRET}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: boutique, namespace: market}
spec:
  basePath: /boutique
  security: [login]
  backends: [{url: "http://boutique-api:8000"}]
  routes:
    - {path: /*, open: true, backends: [{url: "http://boutique-web:3000"}], preserveHost: true, responseCache: {maxSeconds: 60}}
    - {path: /api/*, backendPath: /v1/*, forwardToken: true}
    - {path: /api/products/*, methods: [GET], open: true, backendPath: /v1/products/*}
    - {path: /api/admin/*, scopes: [admin], backendPath: /v1/admin/*}
    - {path: /metrics/*, hidden: true}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: bazaar, namespace: market}
spec:
  definition: {configmapName: exchange-openapi}
  basePath: /bazaar
  security: [default-security-jwt]
  backends: [{url: "http://bazaar:8080"}]
  routes:
    - {path: /docs/*, open: true, backends: [{url: "http://bazaar-docs:3000"}]}
  # The history stores the groups of this scope.
  operations: [{match: GET /orders, scopes: [orders.read]}]
  portal:
    scopeGroups: {orders.read: [sales]}
