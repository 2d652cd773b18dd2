# APIs whose settings are fields, with plans and routes. record.sh applies them beside the samples.
apiVersion: v1
kind: ConfigMap
metadata: {name: orders-openapi}
data:
  openapi.yaml: |
    openapi: 3.1.0
    info: {title: Orders, version: 1.4.2}
    paths:
      /status:
        get: {operationId: status, responses: {"200": {description: fine}}}
      /orders:
        get: {operationId: list_orders, summary: Lists the orders., responses: {"200": {description: fine}}}
        post:
          operationId: create_order
          requestBody:
            required: true
            content: {application/json: {schema: {type: object, required: [item], properties: {item: {type: string}}}}}
          responses: {"201": {description: created}}
      /orders/export:
        get: {operationId: export_orders, tags: [internal], responses: {"200": {description: fine}}}
      /orders/{id}:
        parameters: [{name: id, in: path, required: true, schema: {type: string}}]
        get: {operationId: show_order, responses: {"200": {description: fine}}}
        delete: {operationId: delete_order, responses: {"204": {description: deleted}}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: per-user}
spec: {type: advance, per: {claim: sub}, timeUnit: day, unitTime: 1, requestCount: {limit: 100}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: starter}
spec: {type: subscription, description: To try it., timeUnit: month, unitTime: 1, requestCount: {limit: 1000}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders}
spec:
  definition: {configmapName: orders-openapi}
  basePath: /orders/v1
  publishedVersion: v1
  backends: [{url: "http://orders.example:8000", weight: 90}, {url: "http://next.example:8000", weight: 10}]
  security: [default-security-jwt, partner]
  rateLimits: [per-user]
  validation: {requests: enforce, responses: report}
  mcp: {enabled: true}
  headers:
    request: {set: {X-Team: shop}, fromClaims: {X-User: sub}, remove: [Cookie]}
    response: {set: {Cache-Control: no-store}}
  cors: {allowOrigins: ["https://shop.example"], allowMethods: [GET, POST]}
  compression: true
  errors: problem
  timeoutSeconds: 10
  retries: 1
  maxBodySize: 1Mi
  operations:
    - {match: GET /status, open: true}
    - {match: delete_order, scopes: [orders.write]}
    - {match: "tag:internal", hidden: true}
  portal: {plans: [{name: starter}, {name: Gold, approval: true}]}
  httpRoute: {parentRef: {name: public, namespace: edge}, hostnames: [api.example.com]}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders-office}
spec:
  definition: {configmapName: orders-openapi}
  basePath: /office
  backends: [{url: "http://orders.example:8000"}]
  sourceRanges: {allow: [10.0.0.0/8], deny: [10.9.0.0/16]}
  authorization: {url: "http://opa.example:8181/v1/data/orders", headers: [X-Tenant]}
  ingressHostname: office.example.com
