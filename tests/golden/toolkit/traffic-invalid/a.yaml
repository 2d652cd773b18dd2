openapi: 3.0.0
info: {title: A, version: v1}
x-wso2-basePath: /a
x-wso2-disable-security: true
x-apim-backends:
  - {url: "orders:8000"}
  - {targetEndpoint: "http://orders"}
  - {url: "http://a", targetEndpoint: b}
  - {url: "http://a", wieght: 1}
  - {url: "http://a", weight: -1}
  - http://a
x-apim-source-ranges: {allow: [10.1.2.3/8, 10.0.0.0/33, office, 7], denny: [10.9.0.0/16]}
x-apim-headers:
  request:
    set: {Host: a, X_Forwarded_For: b, Authorization: c, X-Two: "a\r\nX-Admin: 1", "a b": c, X-User: x, X-List: [a], X-JWT-Assertion: x}
    fromClaims: {x_user: sub, X-Empty: ""}
    remove: [Content-Length, 7]
  response: {set: {Vary: Accept}, fromClaims: {X-User: sub}, remove: Server}
x-apim-compression: gzip
x-apim-errors: rfc9457
x-apim-encoded-slashes: 1
x-apim-timeout-seconds: 30s
x-apim-retries: 11
x-apim-max-body-size: 10m
paths:
  /x: {post: {x-apim-max-body-size: 0, x-apim-compression: true}}
