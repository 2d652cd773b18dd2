{{- if eq (include "apim.busReplicas" .) "3" }}
{{ .Files.Get "three/budgets.yaml" }}
  {{- if .Values.portal.enabled }}
---
{{ .Files.Get "three/portal/budget.yaml" }}
  {{- end }}
{{- end }}
