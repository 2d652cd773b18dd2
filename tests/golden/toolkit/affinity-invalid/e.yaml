openapi: 3.0.0
info: {title: e, version: v1}
x-wso2-basePath: /e
x-apim-backends: [{url: "http://chat"}]
x-apim-session-affinity: {cookie: token}
x-apim-token-from: {cookie: token}
paths: {/x: {get: {}}}
