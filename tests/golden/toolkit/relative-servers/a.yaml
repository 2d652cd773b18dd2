openapi: 3.0.0
info: {title: a, version: v1}
servers: [{url: 'http://shop:8000/v1'}]
x-wso2-disable-security: true
paths:
  /same: {servers: [{url: /v1}], get: {}}
  /reports:
    servers: [{url: '/{version}', variables: {version: {default: v2}}}]
    get: {}
    post: {servers: [{url: //files/upload}]}
