world: {root: {kind: API, namespace: shop, name: store}, env: {TOOLKIT_IMAGE: "toolkit:1", RUNTIME_IMAGE: "gateway:1", KANIKO_IMAGE: "kaniko:1"}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store, namespace: shop, uid: uid-store, generation: 2, resourceVersion: "50"}
spec:
  definition: {configmapName: store-swagger, type: swagger}
  replicas: 1
  sharedGateway: team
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
        get: {responses: {"200": {description: all}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller-config, namespace: wso2-system, uid: uid-conf, resourceVersion: "3"}
data: {dockerRegistry: "http://registry:5000/gateways"}
---
apiVersion: v1
kind: Secret
metadata: {name: default-security-jwt-security, namespace: wso2-system, uid: uid-policy, resourceVersion: "20"}
data: {security.json: eyJ0eXBlIjogImp3dCIsICJlbnRyaWVzIjogW3siaXNzdWVyIjogImh0dHBzOi8vd3NvMmFwaW06MzIwMDEvb2F1dGgyL3Rva2VuIiwgImF1ZGllbmNlIjogImh0dHA6Ly9vcmcud3NvMi5hcGltZ3QvZ2F0ZXdheSIsICJ2YWxpZGF0ZVN1YnNjcmlwdGlvbiI6IGZhbHNlLCAia2V5cyI6IFt7ImlkIjogIjAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAiLCAicGVtIjogIi0tLS0tQkVHSU4gUFVCTElDIEtFWS0tLS0tXG5NSUlCSWpBTkJna3Foa2lHOXcwQkFRRUZBQU9DQVE4QU1JSUJDZ0tDQVFFQWozbVlNVDhOMlNSOGNwaW1kTU9UXG5way9NOGZPeFBGMUJIUUFpQ3RsZDRuYmtzSUxnSktzQTM0R1NQNU9oNGdMVzIxVkNFUFB6ZEdMbnFmd002Wm9HXG4vWDByY0s1KytWYnFIL3ZINENjbGJhNmZxbEx4Q3ZUaVJiUEo1OFBlNytiaUNlUTM2OGRHMmFlQlBWM0VoTzhiXG5yM1ovTGNRWEFTbWhTV3BzOEozR09TeC80OXh6a0hoNTlKMmdKSGhudmp4Y3N6WkFGMzVTTEFiNkYrMnJKUXJPXG5KczZ1N1dmSnY0TlF4U3loY2djcjQvKzc3SnpORkVWVWo0VFBTQnkyV0dBZ0s1dHRQNStrRzMrcktzMGxRalRvXG45aC9oSzg5S2piYlJ2b3FaZHB4bndRWXhGRE9rMEN4aWpaVk81Q3MzY2FiZVVIWmVYZWhIU2dYajZXK1ZHTWlEXG5nd0lEQVFBQlxuLS0tLS1FTkQgUFVCTElDIEtFWS0tLS0tXG4iLCAibm90QmVmb3JlIjogMTU2NjU2NDYzMywgIm5vdEFmdGVyIjogMTg4MTkyNDYzM31dfV19}
