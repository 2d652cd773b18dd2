# A SharedGateway with host names, two members with one base path, and a plan that they count together.
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: edge, namespace: company}
spec:
  hosts:
    - {name: www.company.example}
    - {name: company.example, redirectTo: www.company.example}
    - {name: api.company.example}
    - {name: "*.apps.company.example"}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: pro, namespace: company}
spec: {type: subscription, timeUnit: month, requestCount: {limit: 1000}, burst: {limit: 20, timeUnit: sec}, countTogether: true}
---
# The consumer's key is test-value-of-partners-job.
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: buyers, namespace: company}
spec:
  type: apiKey
  consumers: [{name: job, plan: pro, expires: "2099-12-31", keySha256: [923638bdd0cf9bf0576400fe6b9cb37aac6dc9e534d4c9112951d82ea8f0e1d6]}]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: homepage, namespace: company}
spec:
  sharedGateway: edge
  hosts: [www.company.example, "*.apps.company.example"]
  backends: [{url: "http://web"}]
  routes: [{path: /*, open: true}]
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: wholesale, namespace: company}
spec:
  sharedGateway: edge
  hosts: [api.company.example]
  backends: [{url: "http://wholesale-app"}]
  security: [buyers]
  routes:
    - {path: /*}
    - {path: /files/*, methods: [GET, PROPFIND]}
