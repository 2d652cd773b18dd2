{{- range $secret, $user := dict "existingSecret" "username" "existingPullSecret" "pullUsername" }}
  {{- if and (get $.Values.registry $secret) (get $.Values.registry $user) }}{{ fail (printf "registry has %s and %s: remove one of the two" $secret $user) }}{{ end }}
{{- end }}
{{- if .Values.registry.username }}
{{- $_ := required "registry.password is missing: set it, or remove registry.username" .Values.registry.password }}
{{- $host := include "apim.registry" . | splitList "/" | first }}
{{- $auths := dict "auths" (dict $host (pick .Values.registry "username" "password")) }}
{{- with include "apim.hostOnNodes" .Values.registry }}
  {{- $_ := set $auths.auths (splitList "=" . | last) (get $auths.auths $host) }}
{{- end }}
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
{{- if .Values.registry.pullUsername }}
---
apiVersion: v1
kind: Secret
metadata: {name: docker-pull-secret, namespace: wso2-system}
data:
  username: {{ b64enc .Values.registry.pullUsername }}
  password: {{ required "registry.pullPassword is missing: set it, or remove registry.pullUsername" .Values.registry.pullPassword | b64enc }}
{{- end }}
