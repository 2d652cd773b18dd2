openapi: 3.0.0
info: {title: B, version: v1}
x-wso2-basePath: /b
x-wso2-disable-security: true
x-apim-backends: [{url: "http://a", weight: 0}]
x-apim-source-ranges: {allow: []}
x-apim-headers: {request: {set: [X-Team]}}
paths:
  /x: {get: {}}
