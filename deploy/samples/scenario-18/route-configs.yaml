# How the Routes of all APIs look. Every key may be left out; docs/reference/configuration.md has the defaults.
apiVersion: v1
kind: ConfigMap
metadata:
  name: route-configs
  namespace: wso2-system
data:
  route.properties: |
    openshift.io/host.generated: false
  routeName: api-operator-route
  routeHost: mgw.route.wso2.com
  # edge: the router ends TLS. reencrypt: and speaks TLS to the gateway. passthrough: the gateway ends TLS. Empty: no TLS.
  tlsTermination: edge
