openapi: 3.0.0
info: {title: C, version: v1}
x-wso2-basePath: /c
x-wso2-disable-security: true
x-apim-backends: []
x-apim-source-ranges: [10.0.0.0/8]
paths:
  /x: {get: {}}
