#!/usr/bin/env bash
# test_proof_pipe.sh: the two stages of a build run side by side, and only a proven image reaches the registry.
# full (system): it needs skopeo and a registry
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
"$(dirname "$0")/../../../deploy/local/build.sh" kaniko >&2 || exit 1 # before shell.sh hides the caches in HOME
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
export no_proxy=127.0.0.1

stages_prepare() { # NAME
	name=$1 out=$TMP/$1
	export PROOF_PIPE=$out/proof
	mkdir "$out"
}

compile() { timeout "$PATIENCE" env "${nginx_variables[@]}" "$bin/build-gateway" "$TMP/in" "$out"; }
append() { timeout "$PATIENCE" "$TMP/append" "$registry/gateway:1" "$out/documents.jsonl" /documents.jsonl --destination="$registry/$name:1" --insecure --insecure-pull --push-retry="${retries:-0}"; }
is_pushed() { skopeo inspect --tls-verify=false "docker://$registry/$name:1" >/dev/null; }

test_the_push_waits_for_the_proof() {
	stages_prepare proven
	append &
	eventually test -p "$PROOF_PIPE"
	compile
	wait $!
	is_pushed
}

test_a_failed_proof_pushes_nothing() {
	stages_prepare failed
	CONTRACT_SHA256=0000 compile &
	eventually test -p "$PROOF_PIPE"
	expect_failure 1 'Error: nothing is pushed, because container compile has failed' append
	fails wait $!
	test -s "$out/documents.jsonl"
	fails is_pushed
}

test_a_wrong_flag_does_not_leave_the_first_stage_waiting() {
	stages_prepare flag
	compile &
	retries=often fails append
	wait $!
}

test_the_push_follows_no_link() {
	stages_prepare linked
	ln -s "$TMP/registry.yml" "$out/documents.jsonl"
	PROOF_PIPE='' fails append 2>"$out/log"
	grep 'too many levels of symbolic links' "$out/log"
	fails is_pushed
}

registry=127.0.0.1:$(free_port)
printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: $TMP/registry}}" "http: {addr: '$registry'}" >"$TMP/registry.yml"
start registry docker-registry serve "$TMP/registry.yml"
mkdir -p "$TMP/in/swagger/project-1"
cp deploy/samples/scenario-1/products_swagger.yaml "$TMP/in/swagger/project-1"
echo 'x-wso2-disable-security: true' >>"$TMP/in/swagger/project-1/products_swagger.yaml"
ln -s "$TREE/build/tools/bin/assemble" "$TMP/append"
tar -C "$TMP" -czf "$TMP/base.tar.gz" registry.yml
eventually skopeo copy -q --dest-tls-verify=false "tarball:$TMP/base.tar.gz" "docker://$registry/gateway:1" || exit 1
run_tests
