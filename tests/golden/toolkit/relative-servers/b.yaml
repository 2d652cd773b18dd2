openapi: 3.0.0
info: {title: b, version: v1}
servers: [{url: /b}]
x-wso2-production-endpoints: {urls: ['http://shop:8000']}
x-wso2-disable-security: true
paths:
  /same: {servers: [{url: /b}], get: {}}
  /reports:
    servers: [{url: '/{version}', variables: {version: {default: v2}}}]
    get: {}
    post: {servers: [{url: //files/upload}]}
