#!/usr/bin/env bash
# test_callers.sh: `deny` and `consumers` on their way from a Security to the Secrets that pods mount, against a real API server and
# bus, with the operator's own rights.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

diagnose() { k get api,security -o wide; tail -n 5 "$TMP"/*-svc.log; }
security() { k apply --server-side -f - <<<"{\"apiVersion\": \"wso2.com/v1alpha1\", \"kind\": \"Security\", \"metadata\": {\"name\": \"$1\"}, \"spec\": $2}"; }
edit() { k patch "$1" "$2" --type=merge -p "{\"spec\": $3}"; }
# mounted SECRET ENTRY FILTER
mounted() { k get secret "$1" -o json | jq -e --arg entry "$2" ".data[\$entry] | @base64d | fromjson | $3"; }
# api NAME SECURITIES
api() {
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $1}, spec: {definition: {configmapName: document}, replicas: 1,
		image: registry.example/$1:1, security: [$2]}}"
	eventually exists deployment "$1"
}

test_1_a_new_key_becomes_one_of_2000_consumers() {
	local key hash
	read -r key hash < <("$bin/apictl" key new -o json | jq -r '"\(.key) \(.keySha256)"')
	same "$hash  -" "$(printf %s "$key" | sha256sum)"
	fails grep -F "$key" <("$bin/apictl" key new)
	security jobs "$(jq -cn --arg hash "$hash" '{type: "apiKey", consumers: ([range(1999) | {name: "job-\(.)", keySha256: [("a" * 64 + "\(.)")[-64:]]}] +
		[{name: "billing", keySha256: [$hash], scopes: ["read"], claims: {tenant: "red"}}])}')"
	security staff '{"type": "JWT", "issuer": "https://login.example", "jwksURL": "https://login.example/keys", "claims": {"client_id": ["shop", 7]}}'
	api store 'staff, jobs'
	eventually mounted store-credentials-jobs security.json '.consumers | length == 2000 and .[-1].claims.tenant == "red"'
	edit api store '{"operations": [{"match": "GET /x", "claims": {"realm_access.roles": ["admin"]}}]}'
	eventually eval 'k get secrets -o json | jq -r ".items[].data | .candidate // .conf // empty | @base64d" | grep -F realm_access.roles'
}

test_2_access_is_taken_away_while_api_and_security_are_invalid() {
	edit api store '{"operations": [{"match": "misspelt", "open": true}]}'
	eventually condition api store Accepted False InvalidField
	edit security staff '{"certificate": "missing", "deny": [{"claim": "sub", "values": ["mallory"]}]}'
	edit security jobs '{"consumers": []}'
	eventually mounted store-deny-lists staff.json '.deny == [{claim: "sub", values: ["mallory"]}]'
	eventually mounted store-credentials-jobs security.json '.consumers == []'
	condition security staff ResolvedRefs False SecretNotFound
}

# This API server has no garbage collector, so the test deletes the compiled Secrets itself.
test_3_deleting_a_security_closes_its_file_until_it_is_created_again() {
	local closed='any(.deny[]?; .values == ["was deleted"])'
	k delete security/staff security/jobs
	k delete --ignore-not-found secret/staff-security secret/jobs-security
	eventually mounted store-deny-lists staff.json "($closed) and .entries == [] and .deny[0].values == [\"mallory\"]"
	eventually mounted store-credentials-jobs security.json "$closed"
	security staff '{"type": "JWT", "issuer": "https://login.example"}'
	eventually mounted store-deny-lists staff.json "($closed | not) and .entries[0].issuer == \"https://login.example\""
}

test_4_deleting_the_installations_default_security_closes_its_file() {
	kubectl apply -f - <<<'{"apiVersion": "wso2.com/v1alpha1", "kind": "Security", "metadata": {"name": "default-security-jwt", "namespace": "wso2-system"},
		"spec": {"type": "JWT", "issuer": "https://company.example"}}'
	api plain default-security-jwt
	eventually mounted plain-deny-lists default-security-jwt.json '.entries[0].issuer == "https://company.example"'
	kubectl delete -n wso2-system --ignore-not-found security/default-security-jwt secret/default-security-jwt-security
	eventually mounted plain-deny-lists default-security-jwt.json '.deny[0].values == ["was deleted"]'
}

install_operator
# Without its configuration, the operator takes itself for half removed, and closes nothing.
k create configmap controller-config -n wso2-system >/dev/null
k create configmap document --from-literal=api.yaml='{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t,
  x-wso2-production-endpoints: {urls: ["http://products"]}, paths: {/x: {get: {responses: {200: {description: ok}}}}}}' >/dev/null
start_bus
for service in watcher security-svc api-svc; do start_service "$service"; done
run_tests
