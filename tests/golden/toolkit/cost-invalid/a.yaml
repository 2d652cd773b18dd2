openapi: 3.0.0
info: {title: A, version: v1}
x-wso2-basePath: /a
x-wso2-disable-security: true
x-wso2-production-endpoints: {urls: ["http://model"]}
x-apim-cost: {format: llm, header: X-Credits}
paths:
  /chat: {post: {}}
