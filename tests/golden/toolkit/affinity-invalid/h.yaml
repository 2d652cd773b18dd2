openapi: 3.0.0
info: {title: h, version: v1}
x-wso2-basePath: /h
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {header: 7}
paths: {/x: {get: {}}}
