api:
  security: [login]
  operations:
    - {match: GET /text, claims: {role: admin}}
    - {match: GET /empty, claims: {role: []}}
    - {match: GET /nested, claims: {realm_access: {roles: [admin]}}}
    - {match: GET /opened-later, claims: {role: [admin]}}
    - {match: GET /opened-later, open: true}
    - {match: GET /open, claims: {role: [admin]}}
securities:
  - {name: login, type: jwt, issuers: [{issuer: "https://id.example", jwksUrl: "https://id.example/keys"}]}
