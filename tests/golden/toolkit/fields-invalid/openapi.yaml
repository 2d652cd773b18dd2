openapi: 3.0.0
info: {title: Orders, version: v1}
servers: [{url: "http://orders:8000"}]
paths:
  /a: {get: {operationId: twice, tags: [public]}}
  /b: {get: {operationId: twice}}
  /c/{x}: {get: {operationId: first}}
  /c/{y}: {get: {operationId: second}}
  /d: {get: {security: [{oauth: [read]}]}}
