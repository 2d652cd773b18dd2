# An API that grows from routes to a document, with the settings that an application's only proxy needs.
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: together, namespace: market}
spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 100}, per: {address: true}, countTogether: true}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: arcade, namespace: market}
spec:
  definition: {configmapName: exchange-openapi}
  basePath: /arcade
  security: [default-security-jwt]
  backends: [{url: "http://arcade:8000"}]
  bufferRequests: true
  headers: {request: {fromRequest: {X-Forwarded-For: address}}}
  routes:
    - {path: /*, undocumented: true}
    - {path: /login/*, open: true, rateLimits: [together], cors: {allowOrigins: ["http://localhost:*"]}}
    - {path: /signup/*, open: true, rateLimits: [together], rewriteRedirects: false}
