# The keys that differ in a new installation, with the values of the first release; null: it had no such key.
# On an upgrade, install.sh and the chart leave these keys as the cluster has them. kustomize applies this file as a patch.
apiVersion: v1
kind: ConfigMap
metadata:
  name: controller-config
  namespace: wso2-system
data:
  buildNamespace: null
  builder: null
  hpaTargetAverageUtilizationCPU: "50"
  hpaTargetMillicores: null
  imagesWithCredentials: null
  networkPolicies: null
  preserveClientAddress: null
  tenantIsolation: null
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: apim-config
  namespace: wso2-system
data:
  apiKeyMaxSeconds: null
  httpsOnly: null
  jwtTokenCacheExpiryTime: null
