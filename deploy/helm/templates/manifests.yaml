{{- /* The plain manifests are the only description of the objects. This template applies the values to them. */ -}}
{{- $digests := .Files.Get "digests.yaml" | fromYaml }}
{{- include "apim.refuseLoopback" .Values }}
{{- include "apim.refuseBusMove" . }}
{{- $maps := include "apim.configMaps" . | fromJson }}
{{- include "apim.refuseDockerHub" (dict "maps" $maps "Values" .Values "Release" .Release) }}
{{- $config := (get $maps "controller-config").data }}
{{- $existing := append (.Values.existingNamespaces | default list) .Release.Namespace }}
{{- range $path, $_ := .Files.Glob "manifests/*/*.yaml" }}
  {{- if not (or
    (contains "/controller_conf." $path)
    (and (contains "/api-portal/" $path) (not $.Values.portal.enabled))
    (and (contains "/network_policy." $path) (ne (get $config "networkPolicies" | lower) "true"))
    (and (contains "/30-binder." $path) (eq (toString $.Values.bindNamespaces) "false"))
    (and (contains "/admission/" $path) (semverCompare "<1.30.0-0" $.Capabilities.KubeVersion.Version))) }}
    {{- $text := $.Files.Get $path }}
    {{- range $name, $digest := $digests }}
      {{- $image := get ($.Values.images | default dict) $name | default (printf "%s/%s@%s" (include "apim.registry" $) $name $digest) }}
      {{- $text = replace (printf "172.30.0.1:5000/%s:latest" $name) $image $text }}
    {{- end }}
    {{- range splitList "\n---\n" $text }}
      {{- $object := printf "%s\n" . | fromYaml }}
      {{- /* security-svc creates the Security. */}}
      {{- if and $object (ne $object.kind "Security") (not (and (eq $object.kind "Namespace") (has $object.metadata.name $existing))) }}
        {{- include "apim.configure" (dict "object" $object "config" $config "Values" $.Values "Files" $.Files) }}
        {{- if eq (include "apim.busReplicas" $) "3" }}{{ include "apim.three" (dict "object" $object "Files" $.Files) }}{{ end }}
        {{- include "apim.volume" (dict "object" $object "Values" $.Values) }}
        {{- include "apim.component" (dict "object" $object "Values" $.Values) }}
---
{{ toYaml $object }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
