# How the Ingresses of all APIs look. Every key may be left out; docs/reference/configuration.md has the defaults.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ingress-configs
  namespace: wso2-system
data:
  # Annotations for your ingress controller, one per line. These are for ingress-nginx: it is to speak TLS to the gateways.
  ingress.properties: |
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    kubernetes.io/ingress.class: nginx
    nginx.ingress.kubernetes.io/ssl-redirect: false
  ingressResourceName: api-operator-ingress
  ingressTransportMode: https
  ingressHostName: mgw.ingress.wso2.com
  # In each API's namespace.
  tlsSecretName: mgw-ingress-tls
