{{- /* Scales the bus's volume and the bounds within it, which .object has for 1Gi. Prints nothing. */}}
{{- define "apim.volume" }}
  {{- $o := .object }}
  {{- $gi := (.Values.bus).volumeSize | default "1Gi" | trimSuffix "Gi" | int }}
  {{- if eq $o.metadata.name "nats-config" }}
    {{- range $name, $text := $o.data }}
      {{- $_ := set $o.data $name (replace "max_file: 900MB" (printf "max_file: %dMB" (mul 900 $gi)) $text) }}
    {{- end }}
  {{- else if and (eq $o.kind "Deployment") (eq $o.metadata.name "watcher") (gt $gi 1) }}
    {{- $size := dict "name" "BUS_VOLUME_GIB" "value" (toString $gi) }}
    {{- include "apim.setEnv" (dict "container" (first $o.spec.template.spec.containers) "env" (list $size)) }}
  {{- else if and (eq $o.kind "StatefulSet") (gt $gi 1) }}
    {{- $_ := set (first $o.spec.volumeClaimTemplates).spec.resources.requests "storage" (printf "%dGi" $gi) }}
    {{- /* The server indexes the portal's totals in memory, and caches them while they are read. */}}
    {{- $_ := set (first $o.spec.template.spec.containers).resources.limits "memory" (printf "%dMi" (add 256 (mul 512 $gi))) }}
    {{- $_ := set (first $o.spec.template.spec.containers).resources.requests "memory" (printf "%dMi" (mul 320 $gi)) }}
    {{- $size := dict "name" "QUOTA_STORE_MIB" "value" (mul 128 $gi | toString) }}
    {{- include "apim.setEnv" (dict "container" (last $o.spec.template.spec.containers) "env" (list $size)) }}
  {{- end }}
{{- end }}
