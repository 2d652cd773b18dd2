openapi: 3.0.0
info: {title: Orders, version: v1}
x-wso2-basePath: /orders
x-wso2-disable-security: true
x-wso2-throttling-tier: per-user
x-wso2-endpoints: [unused: no-such-endpoint]
x-wso2-production-endpoints: {urls: [http://replaced]}
x-apim-backends:
  - {url: "http://orders:8000", weight: 9}
  - {targetEndpoint: orders-next}
  - {url: "https://old.example/v1", weight: 0}
  - {url: "http://canary", when: {header: X-Canary, value: 1}}
  - {url: "http://preview", weight: 1, when: {header: X-Canary}}
x-apim-ejection: {seconds: 10}
x-apim-source-ranges: {allow: [10.0.0.0/8, "2001:db8::/32"], deny: [10.9.0.1]}
x-apim-headers:
  request: {set: {X-Team: shop, X-Api-Key: k, A-Version: 1.10}, fromClaims: {X-User: sub}, remove: [Cookie, Authorization]}
  response: {set: {Cache-Control: no-store}, remove: []}
x-apim-compression: true
x-apim-errors: problem
x-apim-encoded-slashes: true
x-apim-timeout-seconds: 5
x-apim-retries: 2
x-apim-max-body-size: 1Mi
paths:
  /orders:
    servers: [url: "http://replaced-too"]
    get: {x-apim-retries: 0}
    post: {x-apim-timeout-seconds: 120, x-apim-max-body-size: 20M}
