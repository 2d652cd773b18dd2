apiVersion: wso2.com/v1alpha1
kind: API
metadata:
  name: stores
spec:
  sharedGateway: petshop
  definition: {configmapName: stores-openapi}
  basePath: /stores/v1
  backends: [{targetEndpoint: petstore-backend}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: stores-openapi
data:
  openapi.yaml: |
    openapi: 3.0.0
    info: {title: Stores, version: v1}
    paths:
      /store/inventory:
        get:
          operationId: countPets
          responses:
            "200": {description: The number of pets of each status}
