openapi: 3.0.0
info: {title: d, version: v1}
x-wso2-basePath: /d
x-wso2-production-endpoints: {urls: ["http://backend"]}
x-wso2-disable-security: true
x-apim-authorization: {url: "opa:8181/v1/data/d", headers: X-Tenant}
paths: {/x: {get: {}}}
