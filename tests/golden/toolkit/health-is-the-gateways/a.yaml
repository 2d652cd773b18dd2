openapi: 3.0.0
info: {title: Store, version: v1.0.0}
servers: [{url: http://h}]
paths:
  /health: {get: {}}
  /health/deep: {get: {}}
  /healthy: {get: {}}
