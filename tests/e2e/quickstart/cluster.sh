#!/usr/bin/env bash
# cluster.sh: starts the local cluster as bare as kind. It has two nodes, DNS, storage and NetworkPolicies, but no load balancer,
# no metrics-server, no registry and no settings for one. Its containers have the mounts of kind.
#
# The nodes cannot reach the public image of the registry, so they get one that is made from Debian's build of the same program.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
# shellcheck source=deploy/local/lib/context.sh
. deploy/local/lib/context.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=deploy/images/buildah.sh
. deploy/images/buildah.sh
kubectl=deploy/local/kubectl

registry_image_push() {
	local container root
	container=$("${buildah[@]}" from scratch)
	root=$("${buildah[@]}" mount "$container")
	install -D /usr/bin/docker-registry "$root/bin/registry"
	# shellcheck disable=SC2046 # one argument each
	add_libraries "$root" $(libraries_of /usr/bin/docker-registry)
	"${buildah[@]}" config --entrypoint '["/bin/registry"]' "$container"
	"${buildah[@]}" commit -q "$container" registry
	"${buildah[@]}" push -q --tls-verify=false registry "$(image_of registry)"
}

registry_image_preload() {
	local node
	for node in node1 node2; do
		$kubectl run "$node" --image "$(image_of registry)" --restart Never --overrides "{\"spec\": {\"nodeName\": \"$node\"}}" -- --version
	done
	$kubectl wait --for 'jsonpath={.status.phase}=Succeeded' pods --all --timeout 2m
	$kubectl delete pods --all
}

# The cluster has no provisioner. Together with the add-on's volume, these are enough for two installations.
volumes_add() {
	local i
	for i in 2 3; do
		install -d -m 777 "$NATS_VOLUME-$i"
		$kubectl get pv nats-data -o json | jq --arg i "$i" '{apiVersion, kind, metadata: {name: "volume-\($i)"}, spec: (.spec
			| .local.path += "-\($i)" | .nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values = ["node2"])}' | $kubectl apply -f -
	done
}

runtime_spec_write() {
	mkdir -p "$STATE"
	ctr oci spec | jq --arg hook "$REPO/tests/e2e/quickstart/kind-hook.sh" --argjson files "$(ulimit -Hn)" '
		.hooks.createContainer = [{path: $hook}]
		| .process.rlimits = [{type: "RLIMIT_NOFILE", soft: 1024, hard: $files}] # as in containerd 2
	' >"$STATE/runtime-spec.json"
}

runtime_spec_write
NODES=2 deploy/local/up.sh
deploy/local/addons.sh storage dns policies
volumes_add
registry_image_push
registry_image_preload
deploy/local/registry.sh stop
rm -r "$STATE"/certs.d/*
