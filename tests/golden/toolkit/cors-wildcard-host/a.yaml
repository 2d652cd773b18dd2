openapi: 3.0.0
info: {title: A, version: v1}
x-wso2-basePath: /a
x-wso2-production-endpoints: {urls: [http://products]}
x-wso2-disable-security: true
x-wso2-cors: {accessControlAllowOrigins: ["https://*.shop.example", "https://b.example:443", "https://C.example", "https://shop-*.example", "http://localhost:*", "https://*", "https://*.*.example"], accessControlAllowHeaders: [X-*]}
paths:
  /products: {get: {}}
