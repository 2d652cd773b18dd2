world: {root: {kind: API, namespace: shop, name: store}, env: {TOOLKIT_IMAGE: "toolkit:1", RUNTIME_IMAGE: "gateway:1", KANIKO_IMAGE: "kaniko:1"}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store, namespace: shop, uid: uid-store, generation: 2, resourceVersion: "50"}
spec:
  definition: {configmapName: store-swagger}
  replicas: 1
  image: "mine:1"
  mcp: {enabled: true}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: store-swagger, namespace: shop, uid: uid-store-swagger, resourceVersion: "40"}
data:
  products.yaml: |
    openapi: 3.0.0
    info: {title: Store, version: v1.0.0}
    x-wso2-basePath: /store/v1.0.0
    x-wso2-production-endpoints: {urls: ["http://products"]}
    paths:
      /products:
        get: {summary: Lists products, x-wso2-disable-security: true, responses: {"200": {description: all}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller-config, namespace: wso2-system, uid: uid-controller-config, resourceVersion: "3"}
data:
  operatorMode: ingress
