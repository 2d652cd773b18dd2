{{- /* The variables for value proxy, as JSON. The kubelet fills in the address of the API server. */}}
{{- define "apim.proxyEnv" }}
  {{- $env := list }}
  {{- if (.proxy).url }}
    {{- $direct := concat (list "$(KUBERNETES_SERVICE_HOST)" "localhost" "127.0.0.1" ".svc" ".cluster.local") (.proxy.noProxy | default list) }}
    {{- $env = list (dict "name" "https_proxy" "value" .proxy.url) (dict "name" "no_proxy" "value" (join "," $direct)) }}
  {{- end }}
  {{- toJson $env }}
{{- end }}

{{- /* Adds .env to .container, in place of the variables of the same names. */}}
{{- define "apim.setEnv" }}
  {{- range $variable := .env }}
    {{- $others := list }}
    {{- range $.container.env }}{{ if ne .name $variable.name }}{{ $others = append $others . }}{{ end }}{{ end }}
    {{- $_ := set $.container "env" (append $others $variable) }}
  {{- end }}
{{- end }}

{{- /* Merges each mapping of .members into that of .object, and appends each list. */}}
{{- define "apim.add" }}
  {{- range $key, $value := .members }}
    {{- if and $value (kindIs "slice" $value) }}
      {{- $_ := set $.object $key (concat (get $.object $key | default list) $value) }}
    {{- else if $value }}
      {{- $_ := set $.object $key (mergeOverwrite (get $.object $key | default dict) (deepCopy $value)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Prints the bytes of a quantity of memory. */}}
{{- define "apim.bytes" }}
  {{- $unit := regexFind "[kKMGT]i?$" (toString .) }}
  {{- $factors := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
  {{- mulf (toString . | trimSuffix $unit) (get $factors $unit) | int64 }}
{{- end }}

{{- /* Applies .settings to the Deployment or StatefulSet .object. */}}
{{- define "apim.workload" }}
  {{- $s := .settings }}
  {{- $template := .object.spec.template }}
  {{- $pod := $template.spec }}
  {{- include "apim.add" (dict "object" .object.metadata "members" (pick $s "labels" "annotations")) }}
  {{- include "apim.add" (dict "object" $template.metadata "members" (dict "labels" $s.podLabels "annotations" $s.podAnnotations)) }}
  {{- include "apim.add" (dict "object" $pod "members" (pick $s "nodeSelector" "tolerations" "affinity" "volumes")) }}
  {{- range $key, $value := pick $s "priorityClassName" "topologySpreadConstraints" }}
    {{- if $value }}{{ $_ := set $pod $key $value }}{{ end }}
  {{- end }}
  {{- /* Kubernetes refuses a request above the limit, so a low limit also lowers the default request. */}}
  {{- $requests := (first $pod.containers).resources.requests }}
  {{- with (($s.resources).limits).memory }}
    {{- if lt (include "apim.bytes" . | int64) (include "apim.bytes" $requests.memory | int64) }}{{ $_ := set $requests "memory" . }}{{ end }}
  {{- end }}
  {{- include "apim.add" (dict "object" (first $pod.containers) "members" (pick $s "resources" "volumeMounts")) }}
  {{- include "apim.setEnv" (dict "container" (first $pod.containers) "env" $s.env) }}
  {{- range concat (rest $pod.containers) ($pod.initContainers | default list) }}
    {{- include "apim.add" (dict "object" . "members" (dict "resources" $s.sidecarResources)) }}
  {{- end }}
  {{- if $s.autoscaling }}
    {{- $_ := unset .object.spec "replicas" }}
  {{- else if hasKey $s "replicas" }}
    {{- $_ := set .object.spec "replicas" $s.replicas }}
  {{- end }}
{{- end }}

{{- /* Applies components.common, and then the values of its own component, to .object. Prints nothing. */}}
{{- define "apim.component" }}
  {{- $o := .object }}
  {{- $name := dig "labels" "app.kubernetes.io/name" "" $o.metadata }}
  {{- $components := .Values.components | default dict }}
  {{- $proxy := and (has $name (list "builder-svc" "portal-svc")) (dict "env" (include "apim.proxyEnv" .Values | fromJsonArray)) }}
  {{- range list $proxy $components.common (get $components $name) | compact }}
    {{- if eq $o.kind "ServiceAccount" }}
      {{- include "apim.add" (dict "object" $o.metadata "members" (dict "annotations" .serviceAccountAnnotations)) }}
    {{- else if has $o.kind (list "Deployment" "StatefulSet") }}
      {{- include "apim.workload" (dict "object" $o "settings" .) }}
    {{- end }}
  {{- end }}
{{- end }}
