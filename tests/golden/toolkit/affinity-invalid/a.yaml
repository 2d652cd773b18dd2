openapi: 3.0.0
info: {title: a, version: v1}
x-wso2-basePath: /a
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {}
paths: {/x: {get: {}}}
