apiVersion: v1
kind: ConfigMap
metadata: {name: doc}
data: {openapi.yaml: "{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/a: {get: {}}}}"}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store}
spec: {sharedGateway: market, definition: {configmapName: doc}, basePath: /store, backends: [{url: "http://products"}]}
