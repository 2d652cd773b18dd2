world: {root: {kind: Security, namespace: online, name: petstorejwt}}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: petstorejwt, namespace: online, uid: uid-petstorejwt, generation: 1, resourceVersion: "7"}
spec:
  type: JWT
  securityConfig:
    - {issuer: https://one.example/realms/shop, audience: orders}
    - {issuer: https://one.example/realms/shop, audience: orders, jwksURL: https://one.example/old-keys}
