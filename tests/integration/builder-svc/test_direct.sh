#!/usr/bin/env bash
# test_direct.sh: builder: direct, with the real services and two registries. One has a password and gets the images. skopeo reads them.
# full (features): the builder of few installations
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/registry.sh
. tests/integration/support/registry.sh

runtime_images_push() {
	local amd64
	mkdir -p "$TMP/layout/blobs/sha256"
	echo '{"imageLayoutVersion": "1.0.0"}' >"$TMP/layout/oci-layout"
	amd64=$(platform amd64)
	{ echo "$amd64" && platform arm64; } | jq -sc '{schemaVersion: 2, mediaType: "application/vnd.oci.image.index.v1+json", manifests: .}' |
		blob index.v1+json | jq -c '{schemaVersion: 2, manifests: [.]}' >"$TMP/layout/index.json"
	skopeo copy -q --all --dest-tls-verify=false --dest-creds user:s3cret "oci:$TMP/layout" "docker://$own/gateway:1" &&
		skopeo copy -q --override-arch amd64 --format v2s2 --dest-tls-verify=false "oci:$TMP/layout" "docker://$other/gateway:1"
}

configure() { k patch configmap controller-config -n wso2-system --type=merge -p "{\"data\": $1}"; }
password() { k create secret generic docker-secret -n wso2-system --from-literal=username=user --from-literal=password="$1" --dry-run=client -o yaml | k apply -f -; }

api() { # NAME [SPEC]
	mkdir -p "$TMP/$1"
	printf '%s\n' 'openapi: 3.0.0' 'info: {title: Store, version: "1"}' "x-wso2-basePath: /$1" 'x-wso2-disable-security: true' \
		'x-wso2-production-endpoints: {urls: ["http://products"]}' 'x-apim-request-hook: hook.lua' 'paths: {/a: {get: {}}}' >"$TMP/$1/openapi.yaml"
	echo '-- nothing' >"$TMP/$1/hook.lua"
	k create configmap "$1" --from-file="$TMP/$1/openapi.yaml" --dry-run=client -o yaml | k apply -f -
	k create configmap hooks --from-file="$TMP/$1/hook.lua" --dry-run=client -o yaml | k apply -f -
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $1}, spec: {replicas: 1, definition: {configmapName: $1, hooks: [hooks]}, ${2:-}}}"
}

image_of() { k get api "$1" -o json | jq -r '.status.image | "\(.ref | sub(":[^:]*$"; ""))@\(.digest)"'; }
built_message() { k get api "$1" -o "jsonpath={.status.conditions[?(@.type=='Built')].message}"; }

unpack() { # API ARCHITECTURE: its image to $TMP/root
	local layer
	rm -rf "$TMP/pulled" "$TMP/root" && mkdir "$TMP/root"
	skopeo copy -q --override-arch "$2" --src-tls-verify=false --src-creds user:s3cret "docker://$(image_of "$1")" "dir:$TMP/pulled"
	for layer in $(jq -r '.layers[].digest[7:]' "$TMP/pulled/manifest.json"); do
		tar -C "$TMP/root" -xzf "$TMP/pulled/$layer"
		echo "sha256:$(gunzip <"$TMP/pulled/$layer" | sha256sum | cut -c1-64)"
	done >"$TMP/diff-ids"
	cp "$TMP/pulled/$(jq -r '.config.digest[7:]' "$TMP/pulled/manifest.json")" "$TMP/config.json"
	same "$(cat "$TMP/diff-ids")" "$(jq -r '.rootfs.diff_ids[]' "$TMP/config.json")"
	same "$2" "$(cat "$TMP/root/architecture")"
	"$bin/toolkit" bundle --swagger "$TMP/$1" --out "$TMP/bundle"
	cmp "$TMP/bundle/documents.jsonl" "$TMP/root/etc/gateway/documents.jsonl"
}

test_1_an_index_is_built_with_mounted_layers() {
	api store
	eventually condition api store Built True BuildSucceeded
	unpack store amd64
	unpack store arm64
	same '10001 Store' "$(jq -r '.config | "\(.User) \(.Labels["org.opencontainers.image.title"])"' "$TMP/config.json")"
	same 2 "$(grep -c 'POST /v2/gateways/default.store/blobs/uploads/?mount=.*" 201' "$TMP/own.log")"
	same '' "$(k get jobs -A -o name)"
	k get events -o jsonpath='{.items[*].reason}' | grep BuildStarted
}

test_2_equal_inputs_give_an_equal_digest_unless_forced() {
	local first
	first=$(image_of store)
	configure "{\"dockerRegistry\": \"http://$own/second\"}"
	eventually expect "${first/gateways/second}" image_of store
	api store 'updateTimeStamp: now'
	eventually fails expect "${first/gateways/second}" image_of store
	k delete api store # its forced builds would start Jobs in the next test
}

test_3_a_switch_of_builders_reuses_the_tags() {
	local first
	api switched
	eventually condition api switched Built True BuildSucceeded
	first=$(image_of switched)
	configure "{\"dockerRegistry\": \"http://$own/third\"}"
	eventually expect "${first/second/third}" image_of switched
	configure "{\"dockerRegistry\": \"http://$own/second\", \"builder\": \"kaniko\"}"
	eventually expect "$first" image_of switched
	condition api switched Built True ImageExists
	same '' "$(k get jobs -A -o name)"
	configure '{"builder": "direct"}'
}

test_4_a_wrong_password_is_reported_until_it_is_corrected() {
	password wrong
	api denied
	eventually condition api denied Built False RegistryDenied
	password s3cret
	eventually condition api denied Built True BuildSucceeded
}

test_5_layers_of_another_registry_are_copied() {
	configure "{\"mgwRuntimeImg\": \"$other/gateway:none\"}"
	api copied
	eventually condition api copied Built False BuildFailed
	cause_is_named() { built_message copied | grep "cannot pull the runtime image $other/gateway: .*MANIFEST_UNKNOWN"; }
	eventually cause_is_named
	configure "{\"mgwRuntimeImg\": \"$other/gateway:1@$(skopeo inspect --tls-verify=false "docker://$other/gateway:1" | jq -r .Digest)\"}"
	eventually condition api copied Built True BuildSucceeded
	unpack copied amd64
	same application/vnd.docker.image.rootfs.diff.tar.gzip "$(jq -r '.layers[1].mediaType' "$TMP/pulled/manifest.json")"
}

test_6_keys_that_need_a_job_are_reported() {
	report() { k get configmap operator-status -n wso2-system -o jsonpath='{.data.EveryKeyHasEffect}' | grep 'kanikoArguments: needs a Job'; }
	k create configmap kaniko-arguments -n wso2-system --from-literal=kanikoArguments=--verbosity=debug --dry-run=client -o yaml | k apply -f -
	eventually report
}

own=127.0.0.1:$(free_port) other=127.0.0.1:$(free_port)
htpasswd -bnB -C 4 user s3cret >"$TMP/passwords"
install_operator
registry_start own "$own" "auth: {htpasswd: {realm: test, path: $TMP/passwords}}"
registry_start other "$other"
runtime_images_push || exit 1
{
	k apply -f deploy/controller-configs
	password s3cret
	k create secret generic docker-pull-secret -n wso2-system
	configure "{\"builder\": \"direct\", \"dockerRegistry\": \"http://$own/gateways\", \"allowLoopbackRegistry\": \"true\", \"mgwRuntimeImg\": \"$own/gateway:1\"}"
} >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
start_bus
for service in watcher security-svc api-svc builder-svc; do start_service "$service"; done
run_tests
