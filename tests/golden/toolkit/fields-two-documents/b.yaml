openapi: 3.0.0
info: {title: b, version: v1}
x-wso2-basePath: /b
x-wso2-production-endpoints: {urls: ["http://b"]}
paths:
  /status: {get: {operationId: status_of_b}}
