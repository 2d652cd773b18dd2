#!/usr/bin/env bash
# test_restore.sh: after a restore, gateways get what they had at the backup, and later edits have the same effect.
# The first test records both without a restore. No pods run here; tests/e2e/resilience/70-restore.sh makes the calls. SEED=n shuffles differently.
# full (outages): it restores an installation several times
# shellcheck disable=SC2317,SC2119 # tests are called by name; one replica of the portal
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
kinds=apis,sharedgateways,securities,ratelimitings,targetendpoints,apipolicies,portalapis,portalapplications
kinds+=,configmaps,secrets,services,deployments,hpa,pdb,ingresses,networkpolicies
backup=$TMP/backup.json
portal_url=https://127.0.0.1:$(free_port) # the issuer of tokens, which a restore must not change

diagnose() { k get apis -A; grep -h level=error "$TMP"/*-svc.log | tail; }
objects() { k get "$kinds" -A --show-managed-fields -o json | jq '.items | map(select(.metadata.namespace // "" | test("^(default|kube-)") | not))'; }
lose() { objects | jq ".[] | select(${1:-true})" | k delete --wait=false --ignore-not-found -f - >/dev/null; } # [CONDITION]

# The services end with the test that starts them.
start_operator() {
	local service
	rm -rf "$TMP/bus" "$HOME/.wso2apictl"
	start_bus
	for service in "${services[@]}"; do start_service "$service"; done
	NATS_USER=portal-svc NATS_PASSWORD=$PORTAL_SVC_PASSWORD start_portal portal '' "$portal_url"
	"$bin/apictl" add-env -e k8s --apim="$portal"
	admin_password | "$bin/apictl" login k8s -u admin --password-stdin
}

# Plays the Deployment controller.
rollouts_finish() {
	k get deployments -A -l apim.wso2.com/owner -o json | jq '.items[] | select(.status.observedGeneration != .metadata.generation)
		| .status = {observedGeneration: .metadata.generation, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1,
			conditions: [{type: "Progressing", status: "True", reason: "NewReplicaSetAvailable"}]}' >"$TMP/rollouts"
	[[ ! -s $TMP/rollouts ]] || k replace --subresource=status --validate=false -f "$TMP/rollouts" >/dev/null
}

# Prints a line for each thing that decides the result of a call.
state() {
	rollouts_finish
	objects | jq -r '.[] | "\(.metadata.namespace)/\(.metadata.name) " + (
		if .kind == "API" then "is reconciled: \(.status.observedGeneration == .metadata.generation)", "has \(.status.history | length) images",
			(.status.conditions[]? | select(.type | IN("Accepted", "ResolvedRefs", "Built")) | "\(.type)=\(.status)"),
			(.status.conditions[]? | select(.reason == "BasePathConflict" and .type == "Exposed").message)
		elif .kind == "Security" then "admits \([.spec.consumers[]?.name]) \(.spec | keys) \(.metadata.labels)"
		elif .kind == "SharedGateway" then "serves \(.status.members[]? | [.name, .basePaths])"
		elif .metadata.namespace // "wso2" | startswith("wso2") then empty
		elif .kind == "Ingress" then "routes \([.spec.rules[].http.paths[].path])"
		elif .kind == "Deployment" then "runs \(.spec.template.spec | (.initContainers[1] // .containers[0]).image)"
		elif .kind == "Secret" then "has the key of \([.data[]? | @base64d | scan("billing|contractor")] | unique[])"
		elif .metadata.name == "policy-configmap" then "contains \(.data)"
		else empty end)' | sort
	"$bin/apictl" list apis -e k8s --format 'portal/{{.Name}} {{.LifeCycleStatus}}' | sort
}
shows() { state >"$TMP/state" && for line; do grep -E "$line" "$TMP/state" || { cat "$TMP/state"; return 1; }; done; }
state_is() { diff <(grep -Ev "${ignored:-^$}" "$TMP/$1") <(state | grep -Ev "${ignored:-^$}"); }
is_at_rest() { state >"$TMP/$1" && ! grep 'reconciled: false' "$TMP/$1" && state_is "$1"; }

git_apply() { k apply --server-side --field-manager=gitops --validate=false -f -; }
manifest() { echo "{apiVersion: wso2.com/v1alpha1, kind: $2, metadata: {namespace: $1, name: $3}, spec: {$4}}"; } # NAMESPACE KIND NAME SPEC
sync() { manifest "$@" | git_apply; }
document() { # NAMESPACE NAME PATH
	git_apply <<<"{apiVersion: v1, kind: ConfigMap, metadata: {namespace: $1, name: $2},
  data: {api.yaml: '{openapi: 3.0.0, info: {title: $1-$2, version: v1}, paths: {$3: {get: {}}}}'}}"
}
api() { # NAMESPACE NAME BASE_PATH [FIELDS]
	document "$1" "$2" /first
	sync "$1" API "$2" "definition: {configmapName: $2}, basePath: $3, backends: [{url: 'http://products'}], ${4:-}"
}
consumers() { jq -nr '"type: apiKey, consumers: \($ARGS.positional | map({name: ., keySha256: [.[:1] * 64]}))"' --args "$@"; }

edits() {
	sync prod Security keys "$(consumers billing)"
	manifest prod Security client-side "$(consumers billing)" | k apply -f -
	sync prod RateLimiting gold 'type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 7}'
	document prod broken /repaired
	k patch api back -n prod --type=merge -p '{"spec": {"rollbackTo": null}}'
	api prod pay /payments 'security: [keys]'
	"$bin/apictl" change-status api -a Re-Publish -n lab-shop -e k8s
}

property_holds() {
	eventually state_is at-backup
	edits
	eventually state_is after-edits
}

test_1_an_installation_is_backed_up_and_edited() {
	local first
	start_operator
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: company}, spec: {namespaces: [prod], defaults: {retries: 1}}}'
	sync prod Security keys "$(consumers billing contractor)"
	manifest prod Security client-side "$(consumers billing contractor)" | k apply -f -
	k label security client-side -n prod added=later
	sync prod RateLimiting gold 'type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 5}'
	sync prod SharedGateway common ''
	api prod pay /pay 'security: [keys]'
	api prod cart /shop/cart
	api prod back /back
	api prod broken /broken 'security: [keys]'
	api prod member /member 'sharedGateway: common'
	eventually shows prod/{pay,cart,back,broken}' has 1 images' 'common serves.*/member'
	first=$(k get api back -n prod -o 'jsonpath={.status.image.digest}')
	# These come later, but earlier in the alphabet.
	api lab pay /pay
	api lab shop /shop
	api prod latecomer /member 'sharedGateway: common'
	document prod back /second
	document prod broken 'no-slash'
	eventually shows 'back has 2 images' 'lab/pay .* is taken' 'lab/.*shop routes' 'broken Accepted=False' portal/lab-shop 'serves.*latecomer'
	k patch api back -n prod --type=merge -p "{\"spec\": {\"rollbackTo\": \"$first\"}}"
	"$bin/apictl" change-status api -a Deprecate -n prod-cart -e k8s
	"$bin/apictl" change-status api -a Block -n lab-shop -e k8s
	eventually shows "back runs .*$first" 'prod-cart DEPRECATED' 'lab-shop BLOCKED' 'prod/pay-.* key of contractor'
	eventually is_at_rest at-backup
	deploy/backup.sh >"$backup"
	objects >"$TMP/objects.json"
	edits
	eventually shows 'lab/.*pay routes' 'broken has 2 images' 'lab-shop PUBLISHED' 'keys admits ."billing". '
	eventually is_at_rest after-edits
	fails grep contractor "$TMP/after-edits"
}

managers() {
	jq -c '.[] | select(.metadata.namespace == "prod") | [.kind, .metadata.name, .metadata.ownerReferences[0].name,
		.metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"],
		([.metadata.managedFields[]? | select(.subresource == null) | [.manager, .operation, (.fieldsV1 | del(.["f:metadata"]))] | select(last != {})] | sort)]'
}

test_2_the_script_restores_it_before_the_operator_starts() {
	lose
	k delete -f deploy/crds
	deploy/restore.sh "$backup"
	diff <(managers <"$TMP/objects.json") <(objects | managers)
	objects | jq -e '[.[].metadata.ownerReferences[]?.uid] - map(.metadata.uid) == []'
	start_operator
	property_holds
}

test_3_the_script_restores_it_beside_the_operator_and_after_a_failure() {
	lose
	deploy/restore.sh "$backup" wso2-system wso2
	start_operator
	jq '(.items[] | select(.kind == "API" and .metadata.name == "cart")).spec.replicas = "many"' "$backup" >"$TMP/damaged.json"
	fails deploy/restore.sh "$TMP/damaged.json" 2>"$TMP/said"
	grep 'the restore is incomplete' "$TMP/said"
	deploy/restore.sh "$backup"
	property_holds
}

test_3b_deleted_apis_return_without_a_key_that_was_revoked_since() {
	lose '.metadata.namespace == "prod" and (.kind == "API" or .metadata.ownerReferences[0].kind == "API" or .metadata.name == "broken")'
	deploy/restore.sh --missing "$backup" prod >"$TMP/said"
	grep 'keep Security prod/keys, which differs' "$TMP/said"
	k get secrets -n prod -o json | jq -e 'all(.items[].data[]? | @base64d; contains("contractor") | not)'
	start_operator
	eventually shows prod/{pay,broken}'-credentials-keys has the key of billing' 'broken Accepted=False' "$(grep 'back runs' "$TMP/at-backup")" 'common serves.*/member'
	fails grep contractor "$TMP/state"
}

# velero CONDITION: creates those objects in a random order, without uids, owners, status and addresses, and gives git its fields again.
velero() {
	local object
	jq -c ".[] | select($1)"' | .metadata |= {name, namespace, labels, annotations, managedFields} | del(.status)
		| if .kind == "Service" and .spec.clusterIP != "None" then del(.spec.clusterIP, .spec.clusterIPs, .spec.ports[].nodePort) else . end' "$TMP/objects.json" |
		shuf --random-source=<(openssl enc -aes-128-ctr -pbkdf2 -nosalt -k "${SEED:-1}" </dev/zero 2>/dev/null) >"$TMP/shuffled"
	jq 'del(.metadata.managedFields)' "$TMP/shuffled" | k create --field-manager=velero -f - 2>"$TMP/said" >/dev/null || fails grep -v -e AlreadyExists -e '^Warning: ' "$TMP/said"
	jq -c 'select(any(.metadata.managedFields[]?; .manager | test("gitops|client-side|portal-svc"))) | {apiVersion, kind, metadata}' "$TMP/shuffled" | while read -r object; do
		k patch -f - --type=merge -p "$object" <<<"$object" >/dev/null
	done
}

test_4_another_tool_restores_it_in_any_order() {
	local ignored='prod/back [ARB]| images$' # a rollback needs the status
	lose
	velero '.metadata.namespace // "wso2" | startswith("wso2")'
	start_operator
	velero '.metadata.namespace == "lab"'
	eventually shows 'lab/pay .* is reserved'
	velero '.metadata.namespace == "prod"'
	property_holds
}

test_5_one_namespace_is_restored_and_evicts_no_holder() {
	start_operator
	lose '.metadata.namespace == "prod" and .apiVersion == "wso2.com/v1alpha1"'
	lose '.metadata.namespace == "prod"'
	api lab nested /back/office
	eventually shows 'lab/.*nested routes' 'lab/.*pay routes'
	k get ingresses -n lab -o json >"$TMP/holders"
	deploy/restore.sh "$backup" prod 2>"$TMP/said"
	grep 'API prod/pay must claim' "$TMP/said"
	eventually shows 'prod/pay .* is taken' 'prod/cart is reconciled: true' 'prod/.*cart routes' 'prod/.*back routes'
	diff "$TMP/holders" <(k get ingresses -n lab -o json)
}

test_6_the_commands_of_earlier_releases_accept_the_backup() {
	lose
	k apply --server-side --force-conflicts -f "$backup" >/dev/null
	start_operator
	eventually shows 'lab/pay .* is taken' 'prod/.*pay routes' 'prod/.*cart routes' 'lab/.*shop routes'
}

released_backup_check() { # FILE
	local released=$1 contents='.items[] | {kind, name: .metadata.name, data: (.data // {}), binaryData, spec}'
	lose
	k delete -f deploy/crds
	deploy/restore.sh "$released"
	diff <(jq -S "$contents" "$released") <(k get -f "$released" -o json | jq -S "$contents")
	jq '.items[] | select(.kind == "Security" and .metadata.name == "partners")' "$released" | git_apply
	sync team Security partners "$(consumers billing)"
	expect billing k get security partners -n team -o 'jsonpath={.spec.consumers[*].name}'
}

test_7_the_script_restores_the_backup_of_each_release() {
	local file
	for file in tests/released/*/backup.json; do released_backup_check "$file"; done
}

test_8_a_wrong_file_or_namespace_is_refused() {
	local text
	for text in '' '{}' '{"kind": "List", "items": [{'; do
		echo "$text" >"$TMP/wrong"
		fails deploy/restore.sh "$TMP/wrong" 2>"$TMP/said"
		grep 'is not a backup' "$TMP/said"
	done
	expect_failure 1 "error: $backup has no namespace \"\"; it has lab, prod, wso2, wso2-system" deploy/restore.sh "$backup" prod ''
}

install_operator
registry=$(free_port)
start registry python3 tests/integration/deploy/registry_double.py "$registry"
{
	k apply -f deploy/controller-configs/ && k create namespace prod && k create namespace lab &&
		k patch configmap controller-config -n wso2-system \
			-p "data: {dockerRegistry: 'http://127.0.0.1:$registry/gateways', allowLoopbackRegistry: 'true', operatorMode: ingress}"
} >/dev/null || exit 1
run_tests
