world: {root: {kind: SharedGateway, namespace: shop, name: team}, env: {TOOLKIT_IMAGE: "toolkit:1", RUNTIME_IMAGE: "gateway:1", KANIKO_IMAGE: "kaniko:1"}}
---
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: team, namespace: shop, uid: uid-team, generation: 1, resourceVersion: "50"}
spec: {replicas: 2}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller-config, namespace: wso2-system, uid: uid-conf, resourceVersion: "3"}
data: {dockerRegistry: "http://registry:5000/gateways"}
