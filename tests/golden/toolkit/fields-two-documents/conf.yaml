api:
  security: [keycloak]
  operations: [{match: status_of_a, open: true}]
securities:
  - {name: keycloak, type: jwt, issuers: [{issuer: "https://id.example", jwksUrl: "https://id.example/keys"}]}
  - {name: keys, type: apikey}
policies:
  resourcePolicies:
    - per-user: {count: 10, unitTime: 1, timeUnit: min}
    - writes: {count: 2, unitTime: 1, timeUnit: min}
