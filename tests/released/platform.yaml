# An API under a policy, with consumers, an overlay and quotas. record.sh applies it beside the samples.
# The key of a consumer is test-value-of-SECURITY-NAME.
apiVersion: wso2.com/v1alpha1
kind: APIPolicy
metadata: {name: company}
spec:
  namespaces: ["team*"]
  defaults: {errors: problem}
  overrides: {headers: {response: {set: {X-Company: example}}}}
  openOperations: ["GET /status", "GET /news", "GET /prices"]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: metered-openapi, namespace: team}
data:
  openapi.yaml: |
    openapi: 3.0.3
    info: {title: Metered, version: v1}
    x-wso2-endpoint-implementation-type: MOCKED_OAS
    paths:
      /status: {get: {x-wso2-disable-security: true, responses: {"200": {description: fine}}}}
      /news: {get: {x-wso2-disable-security: true, responses: {"200": {description: fine}}}}
      /prices: {get: {x-wso2-disable-security: true, responses: {"200": {description: fine}}}}
      /debug: {get: {x-wso2-disable-security: true, responses: {"200": {description: fine}}}}
      /orders: {get: {responses: {"200": {description: fine}}}}
      /orders/{id}:
        parameters: [{name: id, in: path, required: true, schema: {type: string}}]
        get: {responses: {"200": {description: fine}}}
      /invoices/{id}:
        parameters: [{name: id, in: path, required: true, schema: {type: string}}]
        get: {x-wso2-throttling-tier: yearly, responses: {"200": {description: fine}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: metered-fixes, namespace: team}
data:
  fixes.yaml: |
    overlay: 1.1.0
    info: {title: Corrections, version: "1"}
    actions:
      - target: $.paths
        update: {/reports: {get: {responses: {"200": {description: fine}}}}}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: partners, namespace: team}
spec:
  type: apiKey
  consumers:
    - {name: job, keySha256: [923638bdd0cf9bf0576400fe6b9cb37aac6dc9e534d4c9112951d82ea8f0e1d6]}
    - {name: shop, keySha256: [e3bc37da45d4d6836655461b7a9461f58ac4f84f2d1297d0d2eca9d62a35c322], claims: {tenant: red}}
    - {name: gold, keySha256: [c3635a01956400bce6d26c8233e69d9ff25cd0cb58dbb602aa5b40d788cf2176], plan: together}
  deny: [{claim: tenant, values: [blue]}]
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: staff, namespace: team}
spec:
  type: apiKey
  consumers: [{name: job, keySha256: [046a47ab47232a068dfc96a1682c50b74e06e0d8231e262fbe92732baf3159f4]}]
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: monthly, namespace: team}
spec: {type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: 100}, per: {claim: sub}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: quarterly, namespace: team}
spec: {type: advance, timeUnit: month, unitTime: 3, requestCount: {limit: 300}, per: {claim: sub}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: weekly, namespace: team}
spec: {type: advance, timeUnit: week, unitTime: 1, requestCount: {limit: 70}, per: {address: true}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: yearly, namespace: team}
spec: {type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 365}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: together, namespace: team}
spec: {type: subscription, timeUnit: month, unitTime: 1, requestCount: {limit: 50}, countTogether: true}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: default, namespace: team}
spec: {type: subscription, timeUnit: month, unitTime: 1, requestCount: {limit: 1000}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: unauthenticated, namespace: team}
spec: {type: subscription, timeUnit: day, unitTime: 30, requestCount: {limit: 500}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: metered, namespace: team}
spec:
  definition: {configmapName: metered-openapi, overlays: [metered-fixes]}
  basePath: /metered
  security: [default-security-jwt, partners, staff]
  operations:
    - {match: GET /status, rateLimits: [monthly]}
    - {match: GET /prices, rateLimits: [weekly]}
    - {match: "GET /orders/{id}", rateLimits: [monthly]}
    - {match: GET /reports, rateLimits: [quarterly]}
  portal: {plans: [{name: Bronze, customers: true, onePerOwner: true}]}
