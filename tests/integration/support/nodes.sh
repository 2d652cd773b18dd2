# shellcheck shell=bash disable=SC2317 # called by tests
# Stands in for the registry and the nodes, so that an API becomes Ready on a bare API server. Sourced after services.sh.

registry=127.0.0.1:$(free_port)
start_registry() { start registry python3 tests/integration/deploy/registry_double.py "${registry#*:}"; }

# pods_report NAMESPACE DEPLOYMENT AVAILABLE: writes the status that the Deployment controller writes after a rollout of one pod.
pods_report() {
	local deployment
	deployment=$(k get deployment -n "$1" "$2" -o json) || return
	k patch deployment -n "$1" "$2" --subresource=status --type=merge -p "$(jq --argjson n "$3" '{status: {
		observedGeneration: .metadata.generation, replicas: 1, updatedReplicas: 1, readyReplicas: $n, availableReplicas: $n,
		conditions: [{type: "Progressing", status: "True", reason: "NewReplicaSetAvailable",
			message: "ReplicaSet \"\(.metadata.name)-abc\" has successfully progressed."}]}}' <<<"$deployment")"
}
