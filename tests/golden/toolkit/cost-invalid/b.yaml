openapi: 3.0.0
info: {title: B, version: v1}
x-wso2-basePath: /b
x-wso2-disable-security: true
x-wso2-production-endpoints: {urls: ["http://model"]}
x-apim-cost: {format: openai}
paths:
  /chat: {post: {}}
