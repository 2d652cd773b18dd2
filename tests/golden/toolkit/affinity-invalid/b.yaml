openapi: 3.0.0
info: {title: b, version: v1}
x-wso2-basePath: /b
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {cookie: route, header: X-Tenant}
paths: {/x: {get: {}}}
