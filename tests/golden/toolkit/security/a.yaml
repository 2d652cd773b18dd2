openapi: 3.0.0
info: {title: Store, version: v1.0.0}
x-wso2-basePath: /store/v1.0.0
x-wso2-production-endpoints: {urls: [http://products]}
security:
  - petstorejwt: [read, write, read]
paths:
  /root: {get: {}}
  /own: {get: {security: [{default-security-jwt: [own]}]}}
  /both: {get: {security: [{petstorejwt: [b]}, {default-security-jwt: [a]}]}}
  /scheme: {get: {security: [{oauth: [s]}]}}
  /scope: {get: {x-scope: one}}
  /none: {get: {security: []}}
  /empty: {get: {security: [{}]}}
  /optional: {get: {security: [{}, {petstorejwt: []}]}}
components:
  securitySchemes:
    oauth: {type: oauth2}
