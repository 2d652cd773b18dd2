openapi: 3.0.0
info: {title: Orders, version: v1}
x-wso2-basePath: /shop
x-wso2-production-endpoints: {urls: ["http://orders"]}
paths:
  /text: {get: {}}
  /empty: {get: {}}
  /nested: {get: {}}
  /opened-later: {get: {}}
  /open: {get: {x-wso2-disable-security: true}}
  /list: {get: {x-apim-claims: [admin]}}
