apiVersion: wso2.com/v1alpha1
kind: API
metadata:
  name: pets
spec:
  sharedGateway: petshop
  definition: {configmapName: pets-openapi}
  basePath: /pets/v1
  backends: [{targetEndpoint: petstore-backend}]
  operations: [{match: getPet, open: true}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: pets-openapi
data:
  openapi.yaml: |
    openapi: 3.0.0
    info: {title: Pets, version: v1}
    paths:
      /pet/{id}:
        get:
          operationId: getPet
          parameters: [{name: id, in: path, required: true, schema: {type: integer}}]
          responses:
            "200": {description: The pet}
