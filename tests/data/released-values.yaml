# The default values of the chart of 9274c549, which helm upgrade --reuse-values brings along.
registry:
  address: ""
  username: ""
  password: ""
  pullUsername: ""
  pullPassword: ""
portal:
  enabled: true
  url: https://wso2apim:32001
config: {}
gatewayConfig: {}
newDefaults: false
bindNamespaces: true
buildParallelism: 4
storageClass: ""
openshift: false
