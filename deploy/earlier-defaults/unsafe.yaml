# Further keys that install.sh and the chart leave as the cluster has them, with the values of the first release.
# kustomize does not apply this file, because these values let anybody forge a token or a backend's identity.
apiVersion: v1
kind: ConfigMap
metadata:
  name: controller-config
  namespace: wso2-system
data:
  trustSampleCertificate: "true"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: apim-config
  namespace: wso2-system
data:
  verifyHostname: "false"
