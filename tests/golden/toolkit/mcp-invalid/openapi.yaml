openapi: 3.1.0
info: {title: Orders, version: v1}
x-wso2-basePath: /orders
x-wso2-production-endpoints: {urls: ["http://orders"]}
x-wso2-disable-security: true
paths:
  /a: {get: {operationId: same, summary: A, tags: [t]}, head: {operationId: head}}
  /b: {get: {operationId: b, summary: B}}
  /c: {post: {operationId: twice}, put: {operationId: twice}}
  /upload: {post: {operationId: upload, requestBody: {required: true, content: {multipart/form-data: {}}}}}
  /mcp: {post: {}}
