#!/usr/bin/env bash
# test_shared_keys.sh: searches every place that the operator writes to for a Security's shared key, with a real API server, bus and
# registry. Only the Secrets that carry credentials may have it.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/registry.sh
. tests/integration/support/registry.sh

first=$(openssl rand -hex 24) second=$(openssl rand -hex 24) short=$(openssl rand -hex 15)
places=$TMP/places

diagnose() { k get api,security,sharedgateway -A -o wide; tail -n 2 "$TMP"/*-svc.log; }
configure() { k patch configmap controller-config -n wso2-system --type=merge -p "{\"data\": $1}"; }
key_set() { k create secret generic shop-env -n "${2:-default}" --from-literal=JWT_SECRET="$1" --dry-run=client -o json | k apply --server-side -f -; }
resource() { k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: $1, metadata: {name: $2, namespace: ${4:-default}}, spec: {$3}}"; }
security() { resource Security login 'type: JWT, sharedKey: {secret: shop-env, entry: JWT_SECRET}' "$1"; }
api() { resource API "$1" "definition: {configmapName: document}, basePath: /$1, security: [login], ${2:-}"; }
search() { python3 tests/integration/support/find_secret.py "$1" "$places" | sed 's/access-[0-9]*$/access-N/' | paste -sd' '; }

# Stores each object of the cluster, the logs, the bus's messages, the images and the output of apictl as files in $places.
places_collect() {
	local kinds name
	rm -rf "$places" && mkdir -p "$places"
	kinds=$(k api-resources --verbs=list --namespaced -o name | paste -sd,)
	k get "$kinds" -A -o json --show-managed-fields | python3 -c 'import json, sys
for o in json.load(sys.stdin)["items"]:
    with open("{}/{kind}.{namespace}.{name}".format(sys.argv[1], kind=o["kind"], **o["metadata"]), "w") as file:
        json.dump(o, file)' "$places"
	cp -r "$TMP"/{nats,watcher,*-svc}.log "$TMP/bus" "$TMP/images" "$places"
	for name in store member; do
		"$bin/apictl" status "$name" || true # no pod runs here
		"$bin/apictl" explain "$name" GET "/$name/orders"
		"$bin/apictl" history "$name"
		"$bin/apictl" get api
	done >"$places/apictl" 2>&1
}

carriers='Secret.default.login-security Secret.default.member-credentials-login Secret.default.shop-env Secret.default.store-credentials-login Secret.default.team.access-N'
only_carriers_have() { places_collect && same "$carriers" "$(search "$1")"; }
nothing_has() { places_collect && same '' "$(search "$1")"; }
pack_has() { k get secrets -o json | jq -r '.items[] | select(.metadata.name | startswith("team.access-")).data[]? | @base64d' | grep -F "$(printf %s "$1" | base64 -w0)"; }

test_1_only_the_secrets_with_credentials_have_the_key() {
	key_set "$first"
	security default
	resource SharedGateway team ''
	api store
	api member 'sharedGateway: team'
	eventually exists deployment store
	eventually pack_has "$first"
	only_carriers_have "$first"
	# The search reads what it claims to read: these places have the key's name, the document or the API's name.
	search shop-env/JWT_SECRET | grep -E 'Secret\.default\.store[.-]stage'
	search 'the title of the shop' | grep images/
	search cr.security.default.login | grep nats.log
	grep -F login "$places/apictl"
}

test_2_a_replaced_key_leaves_no_copy_and_needs_no_new_pod() {
	local before
	before=$(k get deployment store team -o 'jsonpath={.items[*].metadata.generation}')
	key_set "$second"
	eventually pack_has "$second"
	eventually only_carriers_have "$second"
	same '' "$(search "$first")"
	same "$before" "$(k get deployment store team -o 'jsonpath={.items[*].metadata.generation}')"
}

test_3_a_job_and_a_refusal_do_not_have_the_key() {
	configure '{"builder": "kaniko"}'
	k create configmap other --from-literal=api.yaml="${document/shop/other}"
	resource API built 'definition: {configmapName: other}, basePath: /built, security: [login]'
	eventually eval 'k get jobs -A -o name | grep job'
	key_set "$short"
	eventually condition security login ResolvedRefs False InvalidSecret
	k get security login -o 'jsonpath={.status.problem}' | grep -F 'less than 32 bytes'
	eventually nothing_has "$second"
	same Secret.default.shop-env "$(search "$short")"
}

test_4_the_operators_namespace_refuses_the_key() {
	key_set "$first" wso2-system
	security wso2-system
	eventually condition security login Accepted False InvalidField wso2-system
	places_collect
	same Secret.wso2-system.shop-env "$(search "$first")"
}

document='{openapi: 3.0.0, info: {title: the title of the shop, version: v1}, x-wso2-production-endpoints: {urls: ["http://products"]}, paths: {/orders: {get: {}}}}'
registry=127.0.0.1:$(free_port)
install_operator
registry_start images "$registry"
{
	runtime_image_push "$registry"
	k apply -f deploy/controller-configs
	k create configmap document --from-literal=api.yaml="$document"
	configure "{\"builder\": \"direct\", \"dockerRegistry\": \"http://$registry/gateways\", \"allowLoopbackRegistry\": \"true\", \"mgwRuntimeImg\": \"$registry/gateway:1\"}"
	start_bus
	# With this setting, the server logs each message.
	eventually grep 'Server is ready' "$TMP/nats.log" && echo 'trace: true' >>"$TMP/nats.conf" && kill -HUP $!
} >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
for service in watcher security-svc api-svc builder-svc; do start_service "$service"; done
run_tests
