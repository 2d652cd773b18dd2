{{- /*
The operator's ConfigMaps. A deleted key keeps its value in the operator, so each key of keys.yaml is rendered, with the first of:
the chart's values, what was inherited, the plain manifest's value, and the reset value (docs/adr/0099).
*/}}

{{- /* Key gatewayPod or buildPod for .component, or nothing. */}}
{{- define "apim.podKey" }}
  {{- $c := .component }}
  {{- $env := dict }}
  {{- include "apim.setEnv" (dict "container" $env "env" (concat .env ($c.env | default list))) }}
  {{- $pod := dict }}
  {{- range $key, $value := pick $c "nodeSelector" "tolerations" "affinity" "priorityClassName" "serviceAccountName" | merge $env (dict "labels" $c.podLabels "annotations" $c.podAnnotations) }}
    {{- if $value }}{{ $_ := set $pod $key $value }}{{ end }}
  {{- end }}
  {{- if $pod }}{{ toJson $pod }}{{ end }}
{{- end }}

{{- /* The entries of controller-config that the values ask for, as JSON. */}}
{{- define "apim.controllerEntries" }}
  {{- $builds := (.components).builds | default dict }}
  {{- $gateways := (.components).gateways | default dict }}
  {{- $proxy := include "apim.proxyEnv" . | fromJsonArray }}
  {{- $annotations := "" }}
  {{- range $key, $value := $gateways.serviceAnnotations }}{{ $annotations = printf "%s%s: '%s'\n" $annotations $key $value }}{{ end }}
  {{- $derived := dict
    "chartConfigMaps" (.configMaps | default dict | keys | sortAlpha | join ",")
    "registryHostOnNodes" (include "apim.hostOnNodes" .registry)
    "imagePushSecretName" .registry.existingSecret
    "imagePullSecretName" .registry.existingPullSecret
    "buildServiceAccount" (and $builds.workloadIdentity "builds")
    "buildPod" (include "apim.podKey" (dict "component" $builds "env" $proxy))
    "gatewayPod" (include "apim.podKey" (dict "component" $gateways "env" $proxy))
    "serviceAnnotations" $annotations }}
  {{- range $prefix, $c := dict "build" $builds "resource" $gateways }}
    {{- range $bound, $amounts := dict "Request" ($c.resources).requests "Limit" ($c.resources).limits }}
      {{- $_ := set $derived (print $prefix $bound "CPU") ($amounts | default dict).cpu }}
      {{- $_ := set $derived (print $prefix $bound "Memory") ($amounts | default dict).memory }}
    {{- end }}
  {{- end }}
  {{- $entries := dict "dockerRegistry" (.registry.address | trimPrefix "https://" | trimSuffix "/") }}
  {{- if .openshift }}{{ $_ := set $entries "clusterAssignsUserIds" "true" }}{{ end }}
  {{- range $key, $value := $derived }}
    {{- if $value }}{{ $_ := set $entries $key $value }}{{ end }}
  {{- end }}
  {{- range $key, $value := .config }}
    {{- if get $derived $key }}{{ fail (printf "config.%s also follows from components, proxy or registry: remove one of the two" $key) }}{{ end }}
    {{- $_ := set $entries $key $value }}
  {{- end }}
  {{- toJson $entries }}
{{- end }}

{{- /* The values that were in force when this chart took over ConfigMap .name, and that .entries and .defaults would change, as JSON. */}}
{{- define "apim.inherited" }}
  {{- $live := lookup "v1" "ConfigMap" "wso2-system" .name | default dict }}
  {{- $noted := dig "metadata" "annotations" "apim.wso2.com/inherited" "" $live }}
  {{- $inherited := $noted | default "{}" | mustFromJson }}
  {{- if and $live (not $noted) }}
    {{- $data := $live.data | default dict }}
    {{- $lastValid := (lookup "v1" "ConfigMap" "wso2-system" "operator-status").data | default dict }}
    {{- range $key, $reset := .resets }}
      {{- $value := get $data $key }}
      {{- if or $reset (not (hasKey $data $key)) }}{{ $value = or $value (get $lastValid (print $.name "." $key)) $reset }}{{ end }}
      {{- if and (not (hasKey $.entries $key)) (ne $key "chartConfigMaps") (ne $value (get $.defaults $key)) }}{{ $_ := set $inherited $key $value }}{{ end }}
    {{- end }}
  {{- end }}
  {{- toJson $inherited }}
{{- end }}

{{- /* The data of ConfigMap .name in the YAML documents of .text, as JSON. */}}
{{- define "apim.dataOf" }}
  {{- $data := dict }}
  {{- range splitList "\n---\n" .text }}
    {{- with fromYaml . }}{{ if eq .metadata.name $.name }}{{ $data = .data }}{{ end }}{{ end }}
  {{- end }}
  {{- toJson $data }}
{{- end }}

{{- /* {NAME: {data, inherited, notes}} as JSON. */}}
{{- define "apim.configMaps" }}
  {{- $keys := .Files.Get "keys.yaml" | required "this chart is not packaged: run make push, and install build/dist/apim-operator-*.tgz" | fromYaml }}
  {{- $all := dict "controller-config" (include "apim.controllerEntries" .Values | fromJson) "apim-config" (.Values.gatewayConfig | default dict) }}
  {{- $others := omit $keys "controller-config" "apim-config" }}
  {{- range $name, $entries := .Values.configMaps }}
    {{- $known := get $others $name | required (printf "configMaps.%s is unknown: use one of %s" $name (keys $others | sortAlpha | join ", ")) }}
    {{- range keys $entries }}
      {{- if not (hasKey $known .) }}{{ fail (printf "configMaps.%s.%s is unknown: use one of %s" $name . (keys $known | sortAlpha | join ", ")) }}{{ end }}
    {{- end }}
    {{- $_ := set $all $name $entries }}
  {{- end }}
  {{- $maps := dict }}
  {{- range $name, $entries := $all }}
    {{- $shipped := include "apim.dataOf" (dict "name" $name "text" ($.Files.Get "manifests/controller-configs/controller_conf.yaml")) | fromJson }}
    {{- $data := merge $shipped (get $keys $name) }}
    {{- $inherited := include "apim.inherited" (dict "name" $name "resets" (get $keys $name) "defaults" $data "entries" $entries) | fromJson }}
    {{- if $.Values.newDefaults }}
      {{- /* Not builder: Kaniko needs a weaker Pod Security level, and --reuse-values carries newDefaults along. */}}
      {{- range list "earlier-defaults/keys.yaml" "earlier-defaults/unsafe.yaml" }}
        {{- $strict := include "apim.dataOf" (dict "name" $name "text" ($.Files.Get .)) | fromJson }}
        {{- range omit $strict "builder" | keys }}{{ $_ := unset $inherited . }}{{ end }}
      {{- end }}
    {{- end }}
    {{- $notes := "" }}
    {{- range $key, $value := $inherited }}
      {{- if not (hasKey $entries $key) }}
        {{- $shown := eq $value (dig $name $key "" $keys) | ternary "unset" (abbrev 100 $value | quote) }}
        {{- $notes = printf "%s%s of ConfigMap %s stays %s; a new installation has %q.\n" $notes $key $name $shown (get $data $key) }}
        {{- $_ := set $data $key $value }}
      {{- end }}
    {{- end }}
    {{- range $key, $value := $entries }}
      {{- /* toJson writes large numbers without an exponent. */}}
      {{- $_ := set $data $key (kindIs "string" $value | ternary $value (toJson $value)) }}
    {{- end }}
    {{- $_ := set $maps $name (dict "data" $data "inherited" $inherited "notes" $notes) }}
  {{- end }}
  {{- toJson $maps }}
{{- end }}
