openapi: 3.0.0
info: {title: d, version: v1}
x-wso2-basePath: /d
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {cookie: __Host-route}
paths: {/x: {get: {}}}
