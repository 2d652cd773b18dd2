{{- define "apim.registry" }}
  {{- $address := required "registry.address is missing: add --set registry.address=registry.example/apim" .Values.registry.address }}
  {{- $address | trimPrefix "http://" | trimPrefix "https://" | trimSuffix "/" }}
{{- end }}

{{- /* Build pods pull from registry.address and push to dockerRegistry. lib/conf/registry.c has the same rule. */}}
{{- define "apim.refuseLoopback" }}
  {{- if ne (get .config "allowLoopbackRegistry" | toString | lower) "true" }}
    {{- range $name, $address := dict "registry.address" .registry.address "config.dockerRegistry" (get .config "dockerRegistry" | toString) }}
      {{- if regexMatch `(?i)^(https?://)?(([^/:]+\.)?localhost|127(\.[0-9]+){3})([:/]|$)` $address }}
        {{- fail (printf "%s is %q, a loopback address, which in a build pod is the pod itself: use an address that pods reach, and put this one in registry.nodeAddress (docs/registries.md#a-local-registry)" $name $address) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /*
Refuses a new installation whose gateway images, according to the ConfigMaps .maps, go to Docker Hub without the administrator's consent.
lib/conf/registry.c has the same rules for the repository. Helm can also take over an installation, which is an upgrade.
*/}}
{{- define "apim.refuseDockerHub" }}
  {{- $registry := dig "docker-registry-config" "data" dict .maps }}
  {{- $repository := $registry.repositoryName | default (get .maps "controller-config").data.dockerRegistry | trim }}
  {{- $host := $repository | trimPrefix "http://" | trimPrefix "https://" | splitList "/" | first | lower }}
  {{- $hasOwnHost := and $registry.repositoryName (has (upper $registry.registryType) (list "GCR" "QUAY")) }}
  {{- $isUser := and $host (not $hasOwnHost) (not (regexMatch `[.:]|^localhost$` $host)) }}
  {{- $isHub := or $isUser (regexMatch `^((index|registry-1)\.)?docker\.io(:443)?$` $host) }}
  {{- if and $isHub (not .Values.registry.dockerHubRepositories) .Release.IsInstall (not (lookup "v1" "ConfigMap" "wso2-system" "controller-config")) }}
    {{- fail (printf "gateway images would go to %q on Docker Hub, where a first push creates a public repository with the API's documents, hooks and backend addresses: make the repositories private and set registry.dockerHubRepositories=private, or set it to public if anybody may read them (docs/registries.md#docker-hub)" $repository) }}
  {{- end }}
{{- end }}

{{- /* The key registryHostOnNodes for the values under registry, or nothing. */}}
{{- define "apim.hostOnNodes" }}
  {{- if and .address .nodeAddress }}
    {{- $hosts := list }}
    {{- $paths := list }}
    {{- range $name, $value := pick . "address" "nodeAddress" }}
      {{- $address := $value | trimPrefix "http://" | trimPrefix "https://" | trimSuffix "/" }}
      {{- $host := splitList "/" $address | first }}
      {{- $isHost := regexMatch `^[a-z0-9]+((\.|-+)[a-z0-9]+)*(:[0-9]+)?$` $host }}
      {{- /* Without a dot or a port, the name would be a user of Docker Hub. */}}
      {{- if not (and $isHost (regexMatch `[.:]|^localhost$` $host)) }}
        {{- fail (printf "registry.%s is %q: begin it with the registry's host and port, as in HOST:5000/apim" $name $value) }}
      {{- end }}
      {{- $hosts = append $hosts $host }}
      {{- $paths = append $paths (trimPrefix $host $address) }}
    {{- end }}
    {{- if ne (first $paths) (last $paths) }}
      {{- fail (printf "registry.nodeAddress is %q, but its path must be that of registry.address: use %s%s" .nodeAddress (last $hosts) (first $paths)) }}
    {{- end }}
    {{- join "=" $hosts }}
  {{- end }}
{{- end }}

{{- /* Applies .hosts, the key registryHostOnNodes, to the containers of .pod. Images in variables keep their host, because builds use them. */}}
{{- define "apim.imagesOnNodes" }}
  {{- $hosts := nospace .hosts | splitList "=" }}
  {{- range concat .pod.containers (.pod.initContainers | default list) }}
    {{- if hasPrefix (print (first $hosts) "/") .image }}
      {{- $_ := set . "image" (print (last $hosts) (trimPrefix (first $hosts) .image)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "apim.buildsPolicy" }}
  {{- $spec := .object.spec }}
  {{- if ((.Values.components).builds).allowMetadataServer }}
    {{- range $spec.egress }}{{ range .to }}{{ $_ := unset .ipBlock "except" }}{{ end }}{{ end }}
  {{- end }}
  {{- /* Under Cilium, an ipBlock matches no pod. */}}
  {{- with .Values.registry.namespace }}
    {{- $peer := dict "namespaceSelector" (dict "matchLabels" (dict "kubernetes.io/metadata.name" .)) }}
    {{- $_ := set $spec "egress" (append $spec.egress (dict "to" (list $peer))) }}
  {{- end }}
{{- end }}

{{- /* The names of the Secrets that the operator's own pods pull with, as JSON. */}}
{{- define "apim.pullSecrets" }}
  {{- $secrets := list }}
  {{- range list (and .username "apim-registry") (or .existingPullSecret .existingSecret) | compact }}
    {{- $secrets = append $secrets (dict "name" .) }}
  {{- end }}
  {{- toJson $secrets }}
{{- end }}

{{- define "apim.portalService" }}
  {{- $o := .object }}
  {{- $service := .portal.service | default dict }}
  {{- $_ := set $o.spec "type" ($service.type | default "NodePort") }}
  {{- if ne $o.spec.type "NodePort" }}{{ range $o.spec.ports }}{{ $_ := unset . "nodePort" }}{{ end }}{{ end }}
  {{- if and .portal.preserveClientAddress (ne $o.spec.type "ClusterIP") }}{{ $_ := set $o.spec "externalTrafficPolicy" "Local" }}{{ end }}
  {{- if (.portal.ingress).enabled }}{{ $_ := set $o.metadata "annotations" (dict "projectcontour.io/upstream-protocol.tls" "https") }}{{ end }}
  {{- include "apim.add" (dict "object" $o.metadata "members" (pick $service "annotations")) }}
  {{- include "apim.add" (dict "object" $o.spec "members" (pick $service "loadBalancerSourceRanges")) }}
{{- end }}

{{- /* Changes .object as .Values and .config, the data of controller-config, ask, and prints nothing. */}}
{{- define "apim.configure" }}
  {{- $o := .object }}
  {{- $registry := .Values.registry }}
  {{- $id := printf "%s/%s" $o.kind $o.metadata.name }}
  {{- if and .Values.openshift (has $o.kind (list "Deployment" "StatefulSet")) }}
    {{- $pod := $o.spec.template.spec }}
    {{- $_ := set $pod "securityContext" (omit $pod.securityContext "runAsUser" "runAsGroup" "fsGroup") }}
  {{- end }}
  {{- if and .config.registryHostOnNodes (has $o.kind (list "Deployment" "StatefulSet")) }}
    {{- include "apim.imagesOnNodes" (dict "pod" $o.spec.template.spec "hosts" .config.registryHostOnNodes) }}
  {{- end }}
  {{- $pullSecrets := include "apim.pullSecrets" $registry | fromJsonArray }}
  {{- if and $pullSecrets (has $o.kind (list "Deployment" "StatefulSet")) }}
    {{- /* Also in the template, so that an upgrade that adds the password replaces the pods that cannot pull. */}}
    {{- $_ := set $o.spec.template.spec "imagePullSecrets" $pullSecrets }}
  {{- end }}
  {{- if has $o.kind (list "CustomResourceDefinition" "Namespace") }}
    {{- /* Deleting them would delete every API, key and application. */}}
    {{- $_ := merge $o.metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false")) }}
  {{- end }}
  {{- if and (eq $o.kind "CustomResourceDefinition") (hasKey $o.spec "preserveUnknownFields") }}
    {{- /* The API server does not store false, which Argo CD reports as a difference. Only WSO2's definitions have true. */}}
    {{- if not ((lookup $o.apiVersion $o.kind "" $o.metadata.name).spec).preserveUnknownFields }}{{ $_ := unset $o.spec "preserveUnknownFields" }}{{ end }}
  {{- else if eq $id "Namespace/wso2-builds" }}
    {{- $needsRoot := and (eq (lower .config.builder) "kaniko") (ne (lower .config.clusterAssignsUserIds) "true") }}
    {{- $_ := set $o.metadata.labels "pod-security.kubernetes.io/enforce" ($needsRoot | ternary "baseline" "restricted") }}
  {{- else if eq $id "NetworkPolicy/builds" }}
    {{- include "apim.buildsPolicy" . }}
  {{- else if eq $id "Role/builder-svc" }}
    {{- range $o.rules }}
      {{- if has "docker-secret" .resourceNames }}
        {{- $_ := set . "resourceNames" (list $.config.imagePushSecretName $.config.imagePullSecretName | concat .resourceNames | compact | uniq) }}
      {{- end }}
    {{- end }}
  {{- else if eq $id "Deployment/security-svc" }}
    {{- /* The Security is no object of the release: its CRD does not exist yet, and afterwards it is the administrator's. */}}
    {{- $security := .Files.Get "manifests/controller-configs/default_security_cr.yaml" | splitList "\n---\n" | first | fromYaml }}
    {{- $container := first $o.spec.template.spec.containers }}
    {{- $_ := set $container "env" (append $container.env (dict "name" "INITIAL_SECURITY" "value" (toJson $security))) }}
  {{- else if eq $id "Secret/docker-secret" }}
    {{- $_ := set $o "data" (dict "username" (b64enc $registry.username) "password" (b64enc $registry.password)) }}
  {{- else if and (eq $o.kind "ServiceAccount") $pullSecrets }}
    {{- $_ := set $o "imagePullSecrets" $pullSecrets }}
  {{- else if and (eq $id "StatefulSet/nats") .Values.storageClass }}
    {{- $_ := set (first $o.spec.volumeClaimTemplates).spec "storageClassName" .Values.storageClass }}
  {{- else if eq $id "Deployment/builder-svc" }}
    {{- $container := first $o.spec.template.spec.containers }}
    {{- $_ := set $container "env" (append $container.env (dict "name" "BUILD_PARALLELISM" "value" (toString .Values.buildParallelism))) }}
  {{- else if eq $id "Service/wso2apim" }}
    {{- include "apim.portalService" (dict "object" $o "portal" .Values.portal) }}
  {{- else if eq $id "Deployment/wso2apim" }}
    {{- range (first $o.spec.template.spec.containers).env }}
      {{- if eq .name "PORTAL_URL" }}{{ $_ := set . "value" $.Values.portal.url }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
