openapi: 3.0.0
info: {title: Orders, version: v1}
x-wso2-basePath: /shop
x-wso2-production-endpoints: {urls: ["http://orders"]}
paths:
  /admin/status: {get: {tags: [admin]}}
  /admin/users: {get: {tags: [admin], x-apim-claims: {realm_access.roles: [admin, auditor]}}}
  /orders: {get: {x-apim-claims: {tenant: [red]}}}
