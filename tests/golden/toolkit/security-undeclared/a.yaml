openapi: 3.0.0
info: {title: Store, version: v1}
x-wso2-basePath: /store/v1
x-wso2-production-endpoints: {urls: [http://products]}
paths:
  /alone: {get: {security: [{api_key: []}]}}
  /beside: {get: {security: [{api_key: []}, {petstorejwt: []}]}}
  /named: {get: {security: [{PetstoreKey: []}]}}
