openapi: 3.0.0
info: {title: D, version: v1}
x-wso2-basePath: /d
x-wso2-disable-security: true
x-apim-backends: [targetEndpoint: missing]
x-apim-source-ranges: {}
paths:
  /x: {get: {}}
