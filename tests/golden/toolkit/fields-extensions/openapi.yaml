openapi: 3.0.0
info: {title: Orders, version: 0.4.17}
x-wso2-basePath: /orders/{version}
x-wso2-production-endpoints: {urls: ["http://orders:8000"]}
x-apim-published-version: v1
x-apim-security: [keycloak]
x-apim-rate-limits: []
paths:
  /orders:
    post: {x-apim-scopes: [orders.write], x-apim-rate-limits: [writes, Unlimited]}
    delete: {x-apim-hidden: true}
