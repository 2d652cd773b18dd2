# An API that follows a Service. The simulated pod serves the text of status.document: see tests/sim/releases.c.
apiVersion: v1
kind: Pod
metadata: {name: orders-app-0, namespace: shop, labels: {app: orders-app}}
spec: {containers: [{name: app, image: "orders:1"}]}
status:
  podIP: 192.0.2.10
  conditions: [{type: Ready, status: "True"}]
  document: |
    openapi: 3.0.3
    info: {title: Followed, version: "1"}
    paths:
      /orders: {get: {responses: {"200": {description: fine}}}}
      /orders/{id}:
        parameters: [{name: id, in: path, required: true, schema: {type: string}}]
        get: {responses: {"200": {description: fine}}}
---
apiVersion: v1
kind: Service
metadata: {name: orders-app, namespace: shop, annotations: {apim.wso2.com/openapi: /doc}}
spec: {selector: {app: orders-app}, ports: [{port: 8000}]}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: followed, namespace: shop}
spec:
  definition: {fromService: orders-app}
  basePath: /followed
  publishedVersion: v1
  security: [default-security-jwt]
  # These settings need a stage of version 4.
  tokenFrom: {cookie: session}
  preserveHost: true
  rewriteCookiePaths: true
  # This one needs version 5.
  forwardToken: true
