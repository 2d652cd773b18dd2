openapi: 3.0.0
info: {title: b, version: v1}
x-wso2-basePath: /b
x-wso2-production-endpoints: {urls: ["http://backend"]}
x-wso2-disable-security: true
x-apim-authorization: {timeout: 5}
paths: {/x: {get: {}}}
