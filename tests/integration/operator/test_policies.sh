#!/usr/bin/env bash
# test_policies.sh: APIPolicy with a real API server and bus, and the rights of the manifests. It begins without the CRD.
# full (features): the watcher takes up to 30 seconds to find a new kind
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

policy() { k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: company}, spec: $1}"; }
edit() { k patch api store -n team-a --type=merge -p "{\"spec\": $1}"; }
applied() { condition api store PolicyApplied "$1" "$2" team-a; }
changes() { same "$1" "$(k get api store -n team-a -o 'jsonpath={.status.policies[*].changes}')"; }
staged() { k get secrets -n team-a -o json | jq -r '.items[].data | (.candidate // .conf // empty) | @base64d' | grep -F "$1"; }
lists() { k get --raw /metrics | awk '/^apiserver_request_total.*resource="apipolicies".*verb="LIST"/ { n += $NF } END { print n + 0 }'; }

test_1_an_api_runs_while_the_crd_is_missing() {
	k create namespace team-a
	k create configmap store -n team-a --from-literal=api.yaml='{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t,
  x-wso2-production-endpoints: {urls: ["http://192.0.2.1"]}, paths: {/x: {get: {x-wso2-disable-security: true}}}}'
	k apply -n team-a -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store},
  spec: {definition: {configmapName: store}, replicas: 0, image: "registry.example/store:1"}}'
	eventually exists deployment store -n team-a
	k patch deployment store -n team-a --subresource=status --type=merge -p '{"status": {"observedGeneration": 1}}'
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n team-a api/store
}

test_2_a_policy_is_reported_and_then_enforced() {
	k apply -f deploy/crds/apipolicies.yaml
	crds_await crd/apipolicies.wso2.com
	eventually policy '{namespaces: ["team-*"], mode: report, defaults: {errors: problem}}'
	eventually applied True ReportOnly
	changes '["errors: problem"]'
	fails staged company
	policy '{namespaces: ["team-*"], defaults: {errors: problem}}'
	"$bin/apictl" wait api/store -n team-a --timeout="$PATIENCE"
	applied True Applied
	staged '"errors":"problem"'
}

test_3_edits_of_an_api_list_no_policies() {
	local before retries
	before=$(lists)
	((before > 0))
	for retries in 1 2 3; do
		edit "{\"retries\": $retries}"
		eventually staged "\"retries\":$retries"
	done
	same "$before" "$(lists)"
}

test_4_a_gateway_that_cannot_take_a_policy_says_so_until_it_is_deleted() {
	edit '{"maxBodySize": "10m"}'
	policy '{overrides: {compression: true}}'
	eventually applied False InvalidField
	fails staged compression
	k delete apipolicy company
	eventually applied '' ''
}

test_5_only_administrators_write_policies_and_only_valid_ones() {
	local user
	k apply -n team-a -f deploy/team/roles.yaml
	k create rolebinding owner -n team-a --role=apim-owner --user=team
	eventually k auth can-i create apis.wso2.com -n team-a --as=team
	for user in team system:serviceaccount:wso2-system:{api-svc,watcher}; do
		same no "$(k auth can-i create apipolicies.wso2.com -A --as="$user" || true)"
	done
	fails policy '{namespaces: ["Team *"]}'
	fails policy '{openOperations: ["tag:public"]}'
	fails policy '{overrides: {basePath: /mine}}'
	fails policy '{defaults: {retries: 11}}'
}

test_6_edits_of_the_companys_objects_reach_a_team() {
	denies() { k get secret store-deny-lists -n team-a -o json | jq -r '.data["policy_login.json"] | @base64d' | grep "$1"; }
	edit '{"maxBodySize": null}'
	policy '{openOperations: [], overrides: {security: [login], rateLimits: [all]}}'
	eventually applied False SecurityNotFound
	k apply -n wso2-system -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: login},
  spec: {type: JWT, securityConfig: [{issuer: i, jwksURL: "https://127.0.0.1/keys", audience: "{namespace}/{api}"}]}}'
	eventually applied False PolicyNotFound
	k apply -n wso2-system -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: all},
  spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 7}}}'
	eventually staged team-a/store
	k patch security login -n wso2-system --type=merge -p 'spec: {deny: [{claim: sub, values: [mallory]}]}'
	eventually denies mallory
}

install_operator
configure_unset_keys
k delete crd apipolicies.wso2.com >/dev/null || exit 1
start_bus
start_service api-svc
start_service security-svc
start_service watcher
run_tests
