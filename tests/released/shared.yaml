# A SharedGateway with two members, which use the same Security. The consumer's key is test-value-of-partners-job.
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: market, namespace: market}
spec: {}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: traders, namespace: market}
spec:
  type: apiKey
  consumers: [{name: job, keySha256: [923638bdd0cf9bf0576400fe6b9cb37aac6dc9e534d4c9112951d82ea8f0e1d6]}]
  deny: [{claim: sub, values: [former]}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: stall-openapi, namespace: market}
data:
  openapi.yaml: |
    openapi: 3.0.3
    info: {title: Stall, version: v1}
    x-wso2-endpoint-implementation-type: MOCKED_OAS
    paths:
      /offers: {get: {responses: {"200": {description: fine}}}}
      /orders: {get: {responses: {"200": {description: fine}}}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: fruit, namespace: market}
spec:
  definition: {configmapName: stall-openapi}
  sharedGateway: market
  basePath: /fruit
  security: [default-security-jwt, traders]
  # This rule needs a stage of version 6.
  operations: [{match: GET /offers, open: true, identifyCallers: true}]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: flowers, namespace: market}
spec:
  definition: {configmapName: stall-openapi}
  sharedGateway: market
  basePath: /flowers
  security: [traders]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: board, namespace: market}
spec:
  definition: {configmapName: stall-openapi}
  basePath: /board
  security: [default-security-jwt]
  # So does forward authentication. This API has its own pods.
  authorization: {url: "http://sign-in/oauth2/auth", protocol: forward, headers: [Cookie]}
  operations: [{match: GET /offers, open: true}]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: auction, namespace: market}
spec:
  definition: {configmapName: stall-openapi}
  basePath: /auction
  security: [traders]
  # These settings need a stage of version 7.
  errorBody: '{"error": {"message": "$detail", "code": "$code"}}'
  authorization: {url: "http://sign-in/oauth2/auth", protocol: forward, headers: [Cookie]}
  operations: [{match: GET /offers, signIn: true}]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: exchange, namespace: market}
spec:
  definition: {configmapName: exchange-openapi}
  basePath: /exchange
  security: [default-security-jwt]
  # These settings need a stage of version 8.
  backends: [{url: "http://exchange-1:8080"}, {url: "http://exchange-2:8080"}]
  retries: 1
  retryOn: [503]
  circuitBreaker: {failurePercent: 40, seconds: 5}
  sessionAffinity: {cookie: route}
  mergeSlashes: true
  operations:
    - {match: GET /offers, security: [traders], backends: [{url: "http://offers:8080"}]}
    - {match: GET /rates, respond: {status: 308, headers: {Location: /exchange/offers}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: exchange-openapi, namespace: market}
data:
  openapi.yaml: |
    openapi: 3.0.3
    info: {title: Exchange, version: v1}
    paths:
      /offers: {get: {responses: {"200": {description: fine}}}}
      /orders: {get: {responses: {"200": {description: fine}}}}
      /rates: {get: {responses: {"200": {description: fine}}}}
