openapi: 3.0.0
info: {title: C, version: v1}
x-wso2-basePath: /c
x-wso2-disable-security: true
x-wso2-production-endpoints: {urls: ["http://model"]}
x-apim-cost: {header: X Credits}
paths:
  /chat: {post: {}}
