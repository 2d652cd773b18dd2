openapi: 3.0.0
info: {title: Keys, version: v1}
x-wso2-basePath: /keys
x-wso2-production-endpoints: {urls: [http://backend]}
paths:
  /a: {get: {security: [{petstorekey: []}]}}
components:
  securitySchemes:
    petstorekey: {type: apiKey, in: header, name: API Key}
