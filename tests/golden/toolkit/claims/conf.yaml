api:
  security: [cognito, jobs]
  operations:
    - {match: "tag:admin", claims: {realm_access.roles: [admin], level: [3, true]}}
    - {match: GET /admin/status, open: true, claims: {}}
    - {match: GET /orders, scopes: [orders.read]}
securities:
  - name: cognito
    type: jwt
    deny: true
    issuers:
      - {issuer: "https://id.example", jwksUrl: "https://id.example/keys", claims: {client_id: [shop, kiosk]}, scopePrefix: "api://shop/"}
  - {name: jobs, type: apikey, consumers: true}
