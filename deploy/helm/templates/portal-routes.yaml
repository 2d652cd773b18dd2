{{- $portal := .Values.portal }}
{{- if and $portal.enabled (or ($portal.ingress).enabled ($portal.httpRoute).enabled) }}
  {{- $host := (urlParse $portal.url).hostname | lower }}
  {{- if or (eq $portal.url "https://wso2apim:32001") (regexMatch `^[0-9.]+$|:` $host) }}
    {{- fail (printf "portal.url is %q: an Ingress or HTTPRoute needs its host name there, as https://portal.example.com" $portal.url) }}
  {{- end }}
  {{- $labels := dict "app.kubernetes.io/name" "portal-svc" "app.kubernetes.io/part-of" "apim-operator" | toJson }}
  {{- with and ($portal.ingress).enabled $portal.ingress }}
    {{- $nginx := dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS" "nginx.ingress.kubernetes.io/proxy-body-size" "10m" }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wso2apim
  namespace: wso2
  labels: {{ $labels }}
  annotations: {{ mergeOverwrite $nginx (.annotations | default dict) | toJson }}
spec:
    {{- with .className }}
  ingressClassName: {{ toJson . }}
    {{- end }}
  tls:
    - hosts: [{{ toJson $host }}]
      secretName: {{ .tlsSecretName | default "wso2apim-tls" | toJson }}
  rules:
    - host: {{ toJson $host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: wso2apim, port: {name: https}}}}
  {{- end }}
  {{- with and ($portal.httpRoute).enabled $portal.httpRoute }}
    {{- if not .parentRefs }}{{ fail "portal.httpRoute.parentRefs is missing: name the Gateway, as [{name: public, namespace: edge}]" }}{{ end }}
---
# The lists are atomic, so they contain the defaults that the API server would add.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: wso2apim, namespace: wso2, labels: {{ $labels }}}
spec:
  parentRefs:
    {{- range .parentRefs }}
    - {{ mergeOverwrite (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") . | toJson }}
    {{- end }}
  hostnames: [{{ toJson $host }}]
  rules:
    - matches: [{path: {type: PathPrefix, value: /}}]
      backendRefs: [{group: "", kind: Service, name: wso2apim, port: 9443, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: wso2apim, namespace: wso2, labels: {{ $labels }}}
spec:
  targetRefs: [{group: "", kind: Service, name: wso2apim, sectionName: https}]
  validation:
    hostname: wso2apim.wso2.svc
    caCertificateRefs: [{group: "", kind: ConfigMap, name: wso2apim-ca}]
  {{- end }}
{{- end }}
