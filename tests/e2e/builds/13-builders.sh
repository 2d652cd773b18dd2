#!/usr/bin/env bash
# An administrator changes the builder, and the Pod Security of the build namespace.
# alone: it changes the operator's builder
# full (registries): the settings of few installations
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "each builder builds under its name, and a change rolls nothing"
pod_security() { kubectl label --overwrite namespace wso2-builds "pod-security.kubernetes.io/enforce=$1" >/dev/null 2>&1; }
built_by() { is "$1" Built "True BuildSucceeded: *by builder $2"; }
without_pods='{"replicas": 0, "definition": {"configmapName": "store-swagger"}}'

document store '!/products' | give store-swagger
api store
api twin "$without_pods"
within 180 "an API is ready" ready store
within 60 "Kaniko builds its document once more" built_by twin kaniko
same "with the same digest" "$(digest store)" "$(digest twin)"
before="$(digest store) $(pods_of store) $(jobs_of store)"

afterwards 'pod_security baseline'
pod_security restricted
document strict | give strict-swagger
api strict '{"replicas": 0}'
within 120 "where root is refused, append takes over" built_by strict append
pod_security baseline
document strict /more | give strict-swagger
within 120 "once root is admitted, Kaniko builds the next edit" built_by strict kaniko

for builder in append direct; do
	set_key builder "$builder"
	api "$builder" "$without_pods"
	within 120 "builder $builder builds" built_by "$builder" "$builder"
done
k delete api twin --cascade=foreground >/dev/null
api twin "$without_pods"
within 60 "another builder reuses Kaniko's tag" is twin Built 'True ImageExists*'
same "the first API has kept its image, pod and Job" "$before" "$(digest store) $(pods_of store) $(jobs_of store)"

# The packages' runtime image is an index. Here both of its entries are this machine's image.
only_locally "it pushes an index"
k delete api append direct strict twin >/dev/null
runtime=$(image gateway)
manifest() { skopeo inspect --raw --tls-verify=false "docker://$1"; }
index=application/vnd.oci.image.index.v1+json
jq -n --arg mediaType "$index" --arg digest "${runtime#*@}" --argjson size "$(manifest "$runtime" | wc -c)" '{schemaVersion: 2, $mediaType,
	manifests: [{mediaType: "application/vnd.oci.image.manifest.v1+json", $digest, $size, platform: {os: "linux", architecture: ("arm64", "amd64")}}]}' |
	curl -fsS -X PUT -H "Content-Type: $index" --data-binary @- "http://$LOCAL_REGISTRY/v2/gateway/manifests/index"
before=$(digest store)
is_replaced() { [[ $(digest store) != "$before" ]] && ready store; }
set_key builder kaniko
set_key mgwRuntimeImg "$LOCAL_REGISTRY/gateway:index"
within 180 "on an index, the API is built and rolled out" is_replaced
now "by Kaniko" built_by store kaniko
same "for both architectures" 'arm64 amd64' \
	"$(manifest "$LOCAL_REGISTRY/$NS.store@$(digest store)" | jq -r '.manifests[].platform.architecture' | xargs)"
