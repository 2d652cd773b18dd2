{{- /* The plain manifests are the only description of the objects. This template applies the values to them. */ -}}
{{- $digests := .Files.Get "digests.yaml" | required "this chart is not packaged: run make push, and install build/dist/apim-operator-*.tgz" | fromYaml }}
{{- include "apim.refuseLoopback" .Values }}
{{- $config := dict }}
{{- range $path, $_ := .Files.Glob "manifests/*/*.yaml" }}
  {{- if not (or
    (and (contains "/api-portal/" $path) (not $.Values.portal.enabled))
    (and (contains "/network_policy." $path) (ne (get $config "networkPolicies" | lower) "true"))
    (and (contains "/30-binder." $path) (eq (toString $.Values.bindNamespaces) "false"))
    (and (contains "/admission/" $path) (semverCompare "<1.30.0-0" $.Capabilities.KubeVersion.Version))) }}
    {{- $text := $.Files.Get $path }}
    {{- range $name, $digest := $digests }}
      {{- $image := printf "%s/%s@%s" (include "apim.registry" $) $name $digest }}
      {{- $text = replace (printf "172.30.0.1:5000/%s:latest" $name) $image $text }}
    {{- end }}
    {{- range splitList "\n---\n" $text }}
      {{- $object := printf "%s\n" . | fromYaml }}
      {{- /* security-svc creates the Security. The namespace of the release exists already. */}}
      {{- if and $object (ne $object.kind "Security") (not (and (eq $object.kind "Namespace") (eq $object.metadata.name $.Release.Namespace))) }}
        {{- include "apim.configure" (dict "object" $object "Values" $.Values "Files" $.Files) }}
        {{- if eq (include "apim.busReplicas" $) "3" }}{{ include "apim.three" (dict "object" $object "Files" $.Files) }}{{ end }}
        {{- if eq $object.metadata.name "controller-config" }}{{ $config = $object.data }}{{ end }}
---
{{ toYaml $object }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
