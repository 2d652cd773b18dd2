{{- $mail := .Values.portal.mail | default dict }}
{{- if and .Values.portal.enabled $mail.server }}
{{- $entries := dict "server" $mail.server "from" (required "portal.mail.from is missing: set the sender's address" $mail.from) }}
{{- if and $mail.secretName (eq ($mail.tls | default "") "none") }}{{ fail "portal.mail.tls is none, so the password would be sent unencrypted: remove tls or secretName" }}{{ end }}
{{- range $key, $value := dict "secretName" $mail.secretName "tls" $mail.tls "ca.crt" $mail.ca "requestsTo" (join "\n" $mail.requestsTo) }}
  {{- if $value }}{{ $_ := set $entries $key $value }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: portal-mail, namespace: wso2}
data: {{ toJson $entries }}
{{- end }}
