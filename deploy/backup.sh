#!/usr/bin/env bash
# backup.sh [FILE]: saves all that is needed to restore the APIs of a cluster, Secrets included. See docs/backup.md.
# It replaces FILE only with a complete backup. Without FILE, it prints the backup.
set -euo pipefail
if (($# > 1)) || [[ ${1-file} != [^-]* ]]; then
	sed -n '2,3s/^# //p' "$0" >&2
	exit 2
fi
[[ ! -e ${1:-} || -f $1 ]] || { echo "error: $1 is not a regular file; pass a name such as backup.json" >&2; exit 2; }
tmp=$(mktemp -d)
partial=
trap 'rm -rf "$tmp" ${partial:+"$partial"}' EXIT
if (($# == 1)); then
	partial=$(mktemp "$1.XXXXXX")
	exec >"$partial"
fi
get() { kubectl get "$@" --show-managed-fields -o json | jq -c '(.items // [.])[]'; }

# Discovery fails as a whole if any aggregated API is down, but still prints the other kinds.
served=$(kubectl api-resources -o name) || [[ -n $served ]]

# A role that was made for an earlier release may not read the admission policy, which an installation also creates.
admission_policy_get() {
	local kind
	for kind in validatingadmissionpolic{ies,ybindings}.admissionregistration.k8s.io; do
		grep -qxF "$kind" <<<"$served" || continue
		if [[ $(kubectl auth can-i get "$kind/apim-binder" --all-namespaces) == no* ]]; then
			echo "warning: $kind/apim-binder is left out, because you may not get it; see docs/backup.md#every-night" >&2
		else
			get "$kind" apim-binder --ignore-not-found
		fi
	done
}

# A backup comes before an upgrade, and earlier releases lack some of these kinds. They are restored in this order.
get crd {apipolicies,sharedgateways,securities,ratelimitings,targetendpoints,apis,portalapis,portalapplications,eventsubscribers}.wso2.com \
	--ignore-not-found >"$tmp/definitions"
[[ -s $tmp/definitions ]] || { echo "error: this cluster has none of the operator's CRDs; check kubectl's context" >&2; exit 1; }
get "$(jq -rs 'map(.metadata.name) | join(",")' "$tmp/definitions")" --all-namespaces -l '!apim.wso2.com/owner' >"$tmp/resources"
mapfile -t namespaces < <(jq -rs '[.[].metadata.namespace // empty, "wso2-system", "wso2"] | unique[]' "$tmp/resources")
{
	get namespaces "${namespaces[@]}" --ignore-not-found
	admission_policy_get
	for namespace in "${namespaces[@]}"; do
		get networkpolicies.networking.k8s.io,configmaps,secrets -n "$namespace" -l '!apim.wso2.com/owner,owner!=helm'
	done
	cat "$tmp/resources"
} >"$tmp/items"

kinds=configmaps,secrets,services,networkpolicies.networking.k8s.io,deployments.apps,horizontalpodautoscalers,poddisruptionbudgets,ingresses.networking.k8s.io
for kind in portalapis.wso2.com services.serving.knative.dev routes.route.openshift.io virtualservices.networking.istio.io \
	{backendtlspolicies,httproutes}.gateway.networking.k8s.io healthcheckpolicies.networking.gke.io; do
	if grep -qxF "$kind" <<<"$served"; then kinds+=,$kind; fi
done
get "$kinds" --all-namespaces -l 'app.kubernetes.io/managed-by in (api-svc,security-svc,endpoint-svc)' >"$tmp/generated"

# The result is a List that kubectl can apply. kubectl ignores the member "restore", which is for restore.sh.
jq -n --slurpfile items "$tmp/items" --slurpfile definitions "$tmp/definitions" --slurpfile generated "$tmp/generated" '
	def key: "\(.apiVersion)/\(.kind)/\(.metadata.namespace // "")/\(.metadata.name)";
	def manifest: del(.status, (.metadata | .resourceVersion, .uid, .generation, .creationTimestamp));
	# The new cluster makes its own.
	($items | map(select(.metadata.name != "kube-root-ca.crt" and .type != "kubernetes.io/service-account-token"))) as $items
	| ($items | map({key: key, value: ({status} + (.metadata | {uid, managedFields}))}) | from_entries) as $details
	| {
		apiVersion: "v1",
		kind: "List",
		items: $items | map(manifest | del(.metadata | .managedFields, .ownerReferences)
			# Both would force a build.
			| if .kind == "API" then del(.spec.override, .spec.updateTimeStamp) else . end),
		restore: {
			details: $details,
			definitions: $definitions | map(manifest),
			generated: $generated | map(select($details[key] or .metadata.deletionTimestamp | not) | manifest)
		}
	}'
[[ -z $partial ]] || mv "$partial" "$1"
