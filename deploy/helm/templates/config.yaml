{{- $maps := include "apim.configMaps" . | fromJson }}
{{- range $name, $map := $maps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: wso2-system
  annotations: {apim.wso2.com/inherited: {{ toJson $map.inherited | toJson }}}
data:
  {{- range $key, $value := $map.data }}
  {{ toJson $key }}: {{ toJson $value }}
  {{- end }}
{{- end }}
{{- $builds := (.Values.components).builds | default dict }}
{{- if $builds.workloadIdentity }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: builds
  namespace: {{ (get $maps "controller-config").data.buildNamespace | required "components.builds.workloadIdentity needs a namespace for builds: set config.buildNamespace=wso2-builds" | toJson }}
  labels: {app.kubernetes.io/name: builder-svc, app.kubernetes.io/part-of: apim-operator}
  {{- with $builds.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- else if $builds.serviceAccountAnnotations }}
  {{- fail "components.builds.serviceAccountAnnotations has no ServiceAccount: set components.builds.workloadIdentity=true" }}
{{- end }}
