# The Deployment is as it is wanted, and available.
world: {root: {kind: API, namespace: shop, name: store}, env: {TOOLKIT_IMAGE: "toolkit:1", RUNTIME_IMAGE: "gateway:1", KANIKO_IMAGE: "kaniko:1"}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store, namespace: shop, uid: uid-store, generation: 2, resourceVersion: "50"}
spec:
  definition: {configmapName: store-swagger, type: swagger}
  replicas: 1
  image: registry:5000/mine:1
status:
  observedGeneration: 1
  children:
    - {kind: Deployment, name: store, version: a, state: Available, applied: b}
    - {kind: Secret, name: store-credentials-petstorebasic, version: "60", state: "", applied: b}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: store, namespace: shop, uid: uid-deployment, resourceVersion: "70", generation: 3, annotations: {apim.wso2.com/spec: 46753e7a6105fd0f}}
spec: {replicas: 1}
status: {observedGeneration: 3, replicas: 1, updatedReplicas: 1, availableReplicas: 1, conditions: [{type: Progressing, status: "True", reason: NewReplicaSetAvailable}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: store-swagger, namespace: shop, uid: uid-store-swagger, resourceVersion: "40"}
data:
  products.yaml: |
    openapi: 3.0.0
    info: {title: Store, version: v1.0.0}
    x-wso2-basePath: /store/v1.0.0
    x-wso2-production-endpoints: {urls: [http://products]}
    x-wso2-disable-security: true
    paths:
      /products:
        get: {responses: {"200": {description: all}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller-config, namespace: wso2-system, uid: uid-conf, resourceVersion: "3"}
data: {dockerRegistry: "http://registry:5000/gateways"}
---
apiVersion: v1
kind: Secret
metadata: {name: petstorebasic-security, namespace: shop, uid: uid-policy, resourceVersion: "20"}
data: {security.json: eyJ0eXBlIjogImJhc2ljIiwgImVudHJpZXMiOiBbeyJ1c2VybmFtZSI6ICJhZG1pbiIsICJwYXNzd29yZCI6ICJAc2hhMjU2Ons4YzY5NzZlNWI1NDEwNDE1YmRlOTA4YmQ0ZGVlMTVkZmIxNjdhOWM4NzNmYzRiYjhhODFmNmYyYWI0NDhhOTE4fSJ9XX0=}
