#!/usr/bin/env bash
# test_rollback.sh: apictl rollback with the real services, after a release that has removed an operation and its rule.
# The test plays builder-svc and the Deployment controller.
# full (integration): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../../support/services.sh"
PATH=$bin:$PATH

document() { # VERSION PATHS
	k create configmap store --dry-run=client -o json \
		--from-literal=api.yaml="{openapi: 3.0.0, info: {title: t, version: $1}, paths: {/orders: {get: {}}, $2}}" | k apply -f -
}
api() { # FIELDS
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: store},
		basePath: /store, backends: [{url: 'https://orders.example'}], security: [staff], $1}}"
}

build_finish() {
	local result
	result=$(k get configmap store-dockerfile -o json | jq -c '.metadata.annotations["apim.wso2.com/build"] // empty | fromjson
		| {state: "ready", inputHash, force: "", image, digest: "sha256:\(.inputHash)", source: "build"}')
	[[ -z $result ]] || k annotate --overwrite configmap store-dockerfile "apim.wso2.com/build-result=$result"
}
# serves VERSION: completes the build and the rollout, and succeeds once the API is rolled out with that version.
serves() {
	local generation
	build_finish
	generation=$(k get deployment store -o 'jsonpath={.metadata.generation}') &&
		k patch deployment store --subresource=status --type=merge -p '{"status": {"observedGeneration": '"$generation"',
			"replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1,
			"conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}]}}' &&
		k get api store -o json | jq -e --arg version "$1" '.status.observedGeneration == .metadata.generation
			and .status.image.version == $version and any(.status.conditions[]; .type == "Programmed" and .status == "True")'
}

test_1_the_history_keeps_a_guard_whose_rule_is_removed_first() {
	document v1 '/refunds: {post: {}}'
	api 'operations: [{match: POST /refunds, scopes: [admin], timeoutSeconds: 5}], portal: {scopeGroups: {admin: [hr]}}'
	eventually serves v1
	api ''
	eventually serves v1
	document v2 ''
	eventually serves v2
	same '[[],null,[{"match":"POST /refunds","scopes":["admin"]}],{"admin":["hr"]}]' \
		"$(k get api store -o json | jq -c '[.status.history[] | .guards, .scopeGroups]')"
}

test_2_the_rollback_needs_the_rule_that_it_prints() {
	local rule
	fails apictl rollback store --dry-run 2>"$TMP/dry-run"
	fails apictl rollback store 2>"$TMP/refusal"
	rule=$(sed -n 's/.*add the rule \(.*\) to the end of spec.operations.*/\1/p' "$TMP/refusal")
	same '{"match":"POST /refunds","optional":true,"scopes":["admin"]}' "$rule"
	grep -F "$rule" "$TMP/dry-run"
	api "operations: [$rule]"
	eventually serves v2
	apictl rollback store --timeout="$PATIENCE" >"$TMP/output" &
	eventually serves v1
	wait $!
	grep 'routes and settings are not rolled back' "$TMP/output"
	apictl explain store POST /store/refunds | grep 'scopes .*admin'
}

install_operator
{
	k apply -f deploy/controller-configs
	k patch configmap controller-config -n wso2-system --type=merge -p '{"data": {"dockerRegistry": "registry.example/apis"}}'
	k create secret generic ann --from-literal=username=ann --from-literal=password=secret --from-literal=scopes=admin
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: staff}, spec: {type: basic, credentials: ann}}'
} >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
start_bus
for service in watcher security-svc api-svc; do start_service "$service"; done
run_tests
