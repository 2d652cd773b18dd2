{{- define "apim.registry" }}
  {{- $address := required "registry.address is missing: add --set registry.address=registry.example/apim" .Values.registry.address }}
  {{- $address | trimPrefix "http://" | trimPrefix "https://" | trimSuffix "/" }}
{{- end }}

{{- /* Build pods pull from registry.address and push to dockerRegistry. lib/conf/registry.c has the same rule. */}}
{{- define "apim.refuseLoopback" }}
  {{- if ne (get .config "allowLoopbackRegistry" | toString | lower) "true" }}
    {{- range $name, $address := dict "registry.address" .registry.address "config.dockerRegistry" (get .config "dockerRegistry" | toString) }}
      {{- if regexMatch `(?i)^(https?://)?(([^/:]+\.)?localhost|127(\.[0-9]+){3})([:/]|$)` $address }}
        {{- fail (printf "%s is %q, a loopback address, which in a build pod is the pod itself: use an address that pods and nodes both reach (docs/registries.md#a-local-registry)" $name $address) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Sets the entries of a ConfigMap. toJson writes large numbers without an exponent. */}}
{{- define "apim.setData" }}
  {{- range $key, $value := .entries }}
    {{- $_ := set $.object.data $key (kindIs "string" $value | ternary $value (toJson $value)) }}
  {{- end }}
{{- end }}

{{- /* On an upgrade, the keys of earlier-defaults/keys.yaml stay as the cluster has them. Prints a line for each that differs. */}}
{{- define "apim.keepKeys" }}
  {{- $o := .object }}
  {{- if and (not .Values.newDefaults) (lookup "v1" "ConfigMap" "wso2-system" "controller-config") }}
    {{- $live := (lookup "v1" "ConfigMap" "wso2-system" $o.metadata.name).data | default dict }}
    {{- $given := eq $o.metadata.name "apim-config" | ternary .Values.gatewayConfig .Values.config }}
    {{- range .Files.Get "earlier-defaults/keys.yaml" | splitList "\n---\n" }}
      {{- $kept := fromYaml . }}
      {{- range $key := eq $kept.metadata.name $o.metadata.name | ternary $kept.data dict | keys | sortAlpha }}
        {{- if and (hasKey $o.data $key) (not (hasKey $given $key)) (ne (get $live $key) (get $o.data $key)) }}
          {{- printf "%s of ConfigMap %s stays %s; a new installation has %q.\n" $key $o.metadata.name (hasKey $live $key | ternary (quote (get $live $key)) "unset") (get $o.data $key) }}
          {{- if hasKey $live $key }}{{ $_ := set $o.data $key (get $live $key) }}{{ else }}{{ $_ := unset $o.data $key }}{{ end }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Changes .object as .Values ask, and prints nothing. */}}
{{- define "apim.configure" }}
  {{- $o := .object }}
  {{- $registry := .Values.registry }}
  {{- $id := printf "%s/%s" $o.kind $o.metadata.name }}
  {{- if and .Values.openshift (has $o.kind (list "Deployment" "StatefulSet")) }}
    {{- $pod := $o.spec.template.spec }}
    {{- $_ := set $pod "securityContext" (omit $pod.securityContext "runAsUser" "runAsGroup" "fsGroup") }}
  {{- end }}
  {{- if and $registry.username (has $o.kind (list "Deployment" "StatefulSet")) }}
    {{- /* Also in the template, so that an upgrade that adds the password replaces the pods that cannot pull. */}}
    {{- $_ := set $o.spec.template.spec "imagePullSecrets" (list (dict "name" "apim-registry")) }}
  {{- end }}
  {{- if has $o.kind (list "CustomResourceDefinition" "Namespace") }}
    {{- /* Deleting them would delete every API, key and application. */}}
    {{- $_ := merge $o.metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep")) }}
  {{- else if eq $id "Deployment/security-svc" }}
    {{- /* The Security is no object of the release: its CRD does not exist yet, and afterwards it is the administrator's. */}}
    {{- $security := .Files.Get "manifests/controller-configs/default_security_cr.yaml" | splitList "\n---\n" | first | fromYaml }}
    {{- $container := first $o.spec.template.spec.containers }}
    {{- $_ := set $container "env" (append $container.env (dict "name" "INITIAL_SECURITY" "value" (toJson $security))) }}
  {{- else if eq $id "ConfigMap/controller-config" }}
    {{- $_ := include "apim.keepKeys" . }}
    {{- $_ := set $o.data "dockerRegistry" ($registry.address | trimPrefix "https://" | trimSuffix "/") }}
    {{- if .Values.openshift }}{{ $_ := set $o.data "clusterAssignsUserIds" "true" }}{{ end }}
    {{- include "apim.setData" (dict "object" $o "entries" .Values.config) }}
  {{- else if eq $id "ConfigMap/apim-config" }}
    {{- $_ := include "apim.keepKeys" . }}
    {{- include "apim.setData" (dict "object" $o "entries" .Values.gatewayConfig) }}
  {{- else if eq $id "Secret/docker-secret" }}
    {{- $_ := set $o "data" (dict "username" (b64enc $registry.username) "password" (b64enc $registry.password)) }}
  {{- else if and (eq $o.kind "ServiceAccount") $registry.username }}
    {{- $_ := set $o "imagePullSecrets" (list (dict "name" "apim-registry")) }}
  {{- else if and (eq $id "StatefulSet/nats") .Values.storageClass }}
    {{- $_ := set (first $o.spec.volumeClaimTemplates).spec "storageClassName" .Values.storageClass }}
  {{- else if eq $id "Deployment/builder-svc" }}
    {{- $container := first $o.spec.template.spec.containers }}
    {{- $_ := set $container "env" (append $container.env (dict "name" "BUILD_PARALLELISM" "value" (toString .Values.buildParallelism))) }}
  {{- else if and (eq $id "Service/wso2apim") .Values.portal.preserveClientAddress }}
    {{- $_ := set $o.spec "externalTrafficPolicy" "Local" }}
  {{- else if eq $id "Deployment/wso2apim" }}
    {{- range (first $o.spec.template.spec.containers).env }}
      {{- if eq .name "PORTAL_URL" }}{{ $_ := set . "value" $.Values.portal.url }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
