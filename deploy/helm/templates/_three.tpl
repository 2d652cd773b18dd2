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

{{- /* One server and three store their streams in different folders. The live count may be 0, so the configuration's name decides. */}}
{{- define "apim.refuseBusMove" }}
  {{- with lookup "apps/v1" "StatefulSet" "wso2-system" "nats" }}
    {{- $present := has "/etc/nats/cluster.conf" (first .spec.template.spec.containers).args | ternary "3" "1" }}
    {{- $wanted := include "apim.busReplicas" $ }}
    {{- if and (ne $wanted $present) (ne $wanted (toString ($.Values.bus).confirmReplicas)) }}
      {{- fail (printf "bus.replicas is %s, but the bus was installed with %s, and would start without its bills, usage and quotas: set bus.replicas=%s to keep it, or back up its streams and set bus.confirmReplicas=%s (docs/how-to/scale-the-operator.md#from-one-server-to-three)" $wanted $present $present $wanted) }}
    {{- end }}
  {{- end }}
{{- end }}
