{{- if and .Values.portal.enabled .Values.portal.brand }}
{{- $texts := dict }}
{{- $images := dict }}
{{- range $key, $value := .Values.portal.brand }}
  {{- if regexMatch `\.(png|jpg|webp|ico)$` $key }}{{ $_ := set $images $key (nospace $value) }}{{ else }}{{ $_ := set $texts $key $value }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: portal-brand, namespace: wso2}
data: {{ toJson $texts }}
binaryData: {{ toJson $images }}
{{- end }}
