openapi: 3.0.0
info: {title: e, version: v1}
x-wso2-basePath: /e
x-wso2-production-endpoints: {urls: ["http://backend"]}
x-wso2-disable-security: true
x-apim-authorization: {timeoutMs: 60001}
paths: {/x: {get: {}}}
