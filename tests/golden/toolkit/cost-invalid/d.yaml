openapi: 3.0.0
info: {title: D, version: v1}
x-wso2-basePath: /d
x-wso2-disable-security: true
x-wso2-production-endpoints: {urls: ["http://model"]}
x-apim-cost: {}
paths:
  /chat: {post: {}}
