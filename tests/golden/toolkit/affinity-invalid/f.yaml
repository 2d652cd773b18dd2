openapi: 3.0.0
info: {title: f, version: v1}
x-wso2-basePath: /f
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {address: false}
paths: {/x: {get: {}}}
