world: {root: {kind: SharedGateway, namespace: shop, name: team}, env: {TOOLKIT_IMAGE: "toolkit:1", RUNTIME_IMAGE: "gateway:1", KANIKO_IMAGE: "kaniko:1"}}
---
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: team, namespace: shop, uid: uid-team, generation: 1, resourceVersion: "50"}
spec:
  replicas: 2
  hosts:
    - {name: www.acme.example, tlsSecretName: www-tls}
    - {name: acme.example, tlsSecretName: www-tls, redirectTo: www.acme.example}
    - {name: "*.apps.acme.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller-config, namespace: wso2-system, uid: uid-conf, resourceVersion: "3"}
data: {dockerRegistry: "http://registry:5000/gateways"}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store, namespace: shop, uid: uid-store}
spec: {sharedGateway: team}
---
apiVersion: v1
kind: Secret
metadata:
  name: store.member-of.team
  namespace: shop
  ownerReferences: [{kind: API, name: store, uid: uid-store, controller: true}]
data:
  conf: e30= # {}
  revision: cjE= # r1
  documents.sha256: YWE= # aa
  bundle.aa: ZG9jdW1lbnRz # documents
  base-paths: L3N0b3JlCnd3dy5hY21lLmV4YW1wbGUK # /store at www.acme.example
---
apiVersion: v1
kind: Secret
metadata:
  name: store-deny-lists
  annotations: {apim.wso2.com/shared-gateways: '["team"]'}
  namespace: shop
  ownerReferences: [{kind: API, name: store, uid: uid-store, controller: true}]
data:
  login.json: eyJ0eXBlIjoiand0In0= # {"type":"jwt"}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: pets, namespace: shop, uid: uid-pets}
spec: {sharedGateway: team}
---
apiVersion: v1
kind: Secret
metadata:
  name: pets-deny-lists
  annotations: {apim.wso2.com/shared-gateways: '["team"]'}
  namespace: shop
  ownerReferences: [{kind: API, name: pets, uid: uid-pets, controller: true}]
---
apiVersion: v1
kind: Secret
metadata:
  name: pets.member-of.team
  namespace: shop
  ownerReferences: [{kind: API, name: pets, uid: uid-pets, controller: true}]
data:
  candidate: e30= # {}
  candidate.revision: cjI= # r2
  candidate.documents.sha256: YmI= # bb
  bundle.bb: ZG9jdW1lbnRz # documents
  candidate.base-paths: L3N0b3JlCiouYXBwcy5hY21lLmV4YW1wbGUK # /store at *.apps.acme.example
