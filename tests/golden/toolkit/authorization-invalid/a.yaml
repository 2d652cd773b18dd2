openapi: 3.0.0
info: {title: a, version: v1}
x-wso2-basePath: /a
x-wso2-production-endpoints: {urls: ["http://backend"]}
x-wso2-disable-security: true
x-apim-authorization: {url: "http://user:password@opa:8181/v1/data/a", timeoutMs: 0, headers: [Authorization, X_Forwarded_For, "a b", 1]}
paths: {/x: {get: {}}}
