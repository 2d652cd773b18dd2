openapi: 3.0.0
info: {title: a, version: v1}
x-wso2-basePath: /a
x-wso2-production-endpoints: {urls: ["http://a"]}
paths:
  /status: {get: {operationId: status_of_a}}
