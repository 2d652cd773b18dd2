openapi: 3.0.0
info: {title: c, version: v1}
x-wso2-basePath: /c
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {cookie: "a; b"}
paths: {/x: {get: {}}}
