openapi: 3.0.0
info: {title: c, version: v1}
x-wso2-basePath: /c
x-wso2-production-endpoints: {urls: ["http://backend"]}
x-wso2-disable-security: true
x-apim-authorization: "http://opa:8181"
paths: {/x: {get: {}}}
