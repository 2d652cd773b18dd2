openapi: 3.0.0
info: {title: Other, version: v1.0.0}
x-wso2-basePath: /other
x-wso2-production-endpoints: {urls: [http://products]}
x-wso2-cors:
  accessControlAllowCredentials: true
  accessControlAllowOrigins: ["*"]
paths:
  /a: {get: {}}
