apiVersion: wso2.com/v1alpha1
kind: API
metadata:
  name: shop
spec:
  security: [staff]
  backends: [{targetEndpoint: stock}]
  routes:
    - {path: /products/*, methods: [GET], open: true, backends: [{targetEndpoint: catalog}]}
    - {path: /pets/*, methods: [GET], open: true, backendPath: /v2/pet/*}
    - {path: /inventory/*}
---
# Not for production: the key is in README.md.
apiVersion: wso2.com/v1alpha1
kind: Security
metadata:
  name: staff
spec:
  type: apiKey
  consumers:
    - name: warehouse
      keySha256: [c8fedcb20c1705f04f7277252b580194f9d998167c7be8aba7de03b06c37612c]
