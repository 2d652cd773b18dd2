{{- /* The objects of deploy/autoscaling, for the services that ask for them. */}}
{{- $types := list }}
{{- range $name, $component := .Values.components }}
  {{- with $wanted := $component.autoscaling }}
    {{- $min := .minReplicas | default (eq (include "apim.busReplicas" $) "3" | ternary 2 1) | int }}
    {{- $max := .maxReplicas | default 4 | int }}
    {{- $queue := .queueLength | default 200 | int | toString }}
    {{- if gt $min $max }}{{ fail (printf "components.%s.autoscaling.maxReplicas is %d: raise it to minReplicas, which is %d" $name $max $min) }}{{ end }}
    {{- if hasKey $component "replicas" }}{{ fail (printf "components.%s has replicas and autoscaling: use autoscaling.minReplicas" $name) }}{{ end }}
    {{- range $.Files.Get (printf "autoscaling/%s.yaml" .type) | splitList "\n---\n" }}
      {{- $o := fromYaml . }}
      {{- if eq $o.kind "ScaledObject" }}
        {{- $_ := mergeOverwrite $o.spec (dict "minReplicaCount" $min "maxReplicaCount" $max) }}
        {{- $_ := set (first $o.spec.triggers).metadata "lagThreshold" $queue }}
      {{- else if eq $o.kind "HorizontalPodAutoscaler" }}
        {{- $_ := mergeOverwrite $o.spec (dict "minReplicas" $min "maxReplicas" $max) }}
        {{- $_ := set (first $o.spec.metrics).external.target "averageValue" $queue }}
      {{- end }}
      {{- if or (eq $o.metadata.name $name) (and (eq $o.kind "NetworkPolicy") (not (has $wanted.type $types))) }}
---
{{ toYaml $o }}
      {{- end }}
    {{- end }}
    {{- $types = append $types .type }}
  {{- end }}
{{- end }}
