openapi: 3.0.0
info: {title: g, version: v1}
x-wso2-basePath: /g
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {claim: ""}
paths: {/x: {get: {}}}
