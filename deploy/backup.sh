#!/usr/bin/env bash
# backup.sh >backup.json: prints all that is needed to restore the APIs of a cluster, Secrets included. See docs/backup.md.
set -euo pipefail
(($# == 0)) || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
kinds=$(echo {securities,ratelimitings,targetendpoints,apis,portalapis,portalapplications,eventsubscribers}.wso2.com | tr ' ' ,)
# A backup comes before an upgrade, and earlier releases lack these kinds. They are restored before the APIs that need them.
for kind in {sharedgateways,apipolicies}.wso2.com; do
	[[ -z $(kubectl get crd "$kind" --ignore-not-found -o name) ]] || kinds=$kind,$kinds
done
objects=$(kubectl get "$kinds" --all-namespaces -l '!apim.wso2.com/owner' -o json)
mapfile -t namespaces < <(jq -r '[.items[].metadata.namespace // empty, "wso2-system", "wso2"] | unique[]' <<<"$objects")

{
	kubectl get namespaces "${namespaces[@]}" --ignore-not-found -o json
	for namespace in "${namespaces[@]}"; do
		kubectl get configmaps,secrets -n "$namespace" -l '!apim.wso2.com/owner,owner!=helm' -o json
	done
	echo "$objects"
} | jq -s '{apiVersion: "v1", kind: "List", items: [.[] | (.items // [.])[]
	# The new cluster makes its own.
	| select(.metadata.name != "kube-root-ca.crt" and .type != "kubernetes.io/service-account-token")
	| del(.status, (.metadata | .resourceVersion, .uid, .generation, .creationTimestamp, .managedFields, .ownerReferences))
	# Both would force a build.
	| if .kind == "API" then del(.spec.override, .spec.updateTimeStamp) else . end]}'
jq -r '.items[] | select(.spec.rollbackTo // "" | length > 0) |
	"warning: API \(.metadata.namespace)/\(.metadata.name) is rolled back; after a restore it waits until you end the rollback"' <<<"$objects" >&2
