{{- /* Does to .object what the component deploy/bus/three does, and prints nothing. */}}
{{- define "apim.three" }}
  {{- $o := .object }}
  {{- if eq $o.kind "Deployment" }}
    {{- $_ := set $o.spec "replicas" 2 }}
    {{- if eq $o.metadata.name "watcher" }}
      {{- $container := first $o.spec.template.spec.containers }}
      {{- $_ := set $container "env" (prepend $container.env (dict "name" "BUS_REPLICAS" "value" "3")) }}
    {{- end }}
  {{- else if eq $o.metadata.name "nats-config" }}
    {{- $_ := set $o.data "cluster.conf" (.Files.Get "three/cluster.conf") }}
  {{- else if eq $o.kind "StatefulSet" }}
    {{- $patch := (.Files.Get "three/nats.yaml" | fromYaml).spec }}
    {{- $pod := $o.spec.template.spec }}
    {{- range $key, $value := omit $patch "template" }}{{ $_ := set $o.spec $key $value }}{{ end }}
    {{- $_ := set $pod "topologySpreadConstraints" (without $patch.template.spec.topologySpreadConstraints (dict "$patch" "replace")) }}
    {{- range $container := concat $pod.initContainers $pod.containers }}
      {{- range concat $patch.template.spec.initContainers $patch.template.spec.containers }}
        {{- if and (eq .name $container.name) .env }}{{ $_ := set $container "env" (concat .env $container.env) }}{{ end }}
        {{- if eq .name $container.name }}{{ $_ := mergeOverwrite $container (omit . "env") }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "apim.busReplicas" }}{{ (.Values.bus | default dict).replicas | default 1 | int }}{{ end }}
