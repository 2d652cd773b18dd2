{{- if .Values.registry.username }}
{{- $_ := required "registry.password is missing: set it, or remove registry.username" .Values.registry.password }}
{{- $host := include "apim.registry" . | splitList "/" | first }}
{{- $auths := dict "auths" (dict $host (pick .Values.registry "username" "password")) }}
{{- range .Values.portal.enabled | ternary (list "wso2-system" "wso2") (list "wso2-system") }}
---
apiVersion: v1
kind: Secret
metadata: {name: apim-registry, namespace: {{ . }}}
type: kubernetes.io/dockerconfigjson
data:
  .dockerconfigjson: {{ toJson $auths | b64enc }}
{{- end }}
{{- end }}
