openapi: 3.0.0
info: {title: A, version: v1}
x-wso2-basePath: /a
x-wso2-disable-security: true
x-apim-backends:
  - {url: "http://a", when: {header: X-Canary}}
  - {url: "http://b", when: {header: x-canary, value: "1"}}
  - {url: "http://c", when: {header: "X Canary", value: " 1"}}
  - {url: "http://d", when: {cookie: canary, value: [1]}}
  - {url: "http://e", when: X-Canary}
x-apim-ejection: {failures: 0, seconds: 30s, percent: 50}
paths:
  /x: {get: {}}
