api:
  basePath: /orders/v{version}
  publishedVersion: "1"
  security: [keycloak, keys]
  rateLimits: [per-user]
  cors: {allowOrigins: ["https://shop.example"], allowCredentials: true}
  operations:
    - {match: GET /status, open: true}
    - {match: GET /closed/, open: false}
    - {match: "POST /orders", scopes: [replaced], rateLimits: [writes]}
    - {match: create_order, scopes: [orders.write, orders.read]}
    - {match: "tag:internal", hidden: true}
    - {match: "DELETE /orders/{id}", open: true}
securities:
  - {name: keycloak, type: jwt, issuers: [{issuer: "https://id.example", jwksUrl: "https://id.example/keys"}]}
  - {name: keys, type: apikey}
policies:
  resourcePolicies:
    - per-user: {count: 10, unitTime: 1, timeUnit: min}
    - writes: {count: 2, unitTime: 1, timeUnit: min}
