openapi: 3.0.0
info: {title: Store, version: v1.0.0}
x-wso2-basePath: /store/v1.0.0
x-wso2-production-endpoints: {urls: [http://products]}
x-wso2-cors: {accessControlAllowOrigins: ["*"]}
paths:
  /a: {get: {}}
