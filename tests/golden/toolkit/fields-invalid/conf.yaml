api:
  basePath: /orders/../x
  publishedVersion: []
  security: [keys, Not A Name]
  rateLimits: [absent, 7]
  cors: {allowOrigin: ["https://shop.example"]}
  rateLimit: [per-user]
  operations:
    - {match: "tag:public", open: true}
    - {match: twice, open: true}
    - {match: first, hidden: true}
    - {match: GET /a, open: true, scopes: [read]}
    - {match: GET /b, hiden: true, hidden: "yes", scopes: [two words]}
    - {open: true}
    - {match: GET /b}
    - GET /a
securities:
  - {name: keycloak, type: jwt, issuers: [{issuer: "https://id.example", jwksUrl: "https://id.example/keys"}]}
  - {name: keys, type: apikey}
policies:
  resourcePolicies:
    - per-user: {count: 10, unitTime: 1, timeUnit: min}
    - writes: {count: 2, unitTime: 1, timeUnit: min}
