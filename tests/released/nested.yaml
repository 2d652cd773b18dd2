# Members below one another, a consumer with a plan, and the values that replace the former defaults of tokens and routes.
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: mall, namespace: mall}
spec: {}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: partner, namespace: mall}
spec: {type: subscription, timeUnit: day, requestCount: {limit: 1000}}
---
# The consumer's key is test-value-of-partners-job.
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: tenants, namespace: mall}
spec:
  type: apiKey
  consumers: [{name: job, plan: partner, keySha256: [923638bdd0cf9bf0576400fe6b9cb37aac6dc9e534d4c9112951d82ea8f0e1d6]}]
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: visitors, namespace: mall}
spec: {type: JWT, issuer: "https://id.example", jwksURL: "https://id.example/keys", audience: "*", proxyVerifiesBinding: true}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: site, namespace: mall}
spec:
  sharedGateway: mall
  backends: [{url: "http://web"}]
  preserveHost: false
  routes:
    - {path: /*, open: true}
    - {path: /billing/*, hidden: true}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: billing, namespace: mall}
spec:
  sharedGateway: mall
  basePath: /billing
  backends: [{url: "http://billing-app"}]
  security: [tenants, visitors]
  bufferRequests: false
  headers: {request: {remove: ["X-User-*"]}}
  routes: [{path: /*}]
