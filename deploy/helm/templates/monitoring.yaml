{{- /* helm upgrade --reuse-values brings no defaults for values that the installed chart lacks. */}}
{{- $on := .Values.monitoring | default dict }}
{{- $labels := merge (dict "app.kubernetes.io/part-of" "apim-operator") ($on.labels | default dict) }}
{{- if $on.podMonitors }}
  {{- range .Files.Get "monitoring/pod-monitors.yaml" | splitList "\n---\n" }}
    {{- $object := fromYaml . }}
    {{- $_ := set $object.metadata "labels" $labels }}
---
{{ toYaml $object }}
  {{- end }}
{{- end }}
{{- if $on.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: apim-operator, namespace: wso2-system, labels: {{ toJson $labels }}}
spec: {{ .Files.Get "monitoring/rules.yaml" | fromYaml | toJson }}
{{- end }}
{{- if $on.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: apim-dashboards, namespace: wso2-system, labels: {{ merge (dict) $labels (dict "grafana_dashboard" "1") | toJson }}}
data:
  {{- range $path, $_ := .Files.Glob "monitoring/dashboards/*.json" }}
  apim-{{ base $path }}: {{ $.Files.Get $path | toJson }}
  {{- end }}
{{- end }}
