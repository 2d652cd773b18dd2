#!/usr/bin/env bash
# images.sh: runs what the images of make dist contain, for both architectures. qemu runs the programs for arm64.
# shellcheck disable=SC2317,SC2016 # tests are called by name; the command of --start expands its variables
set -uo pipefail
# In a network of its own, where all ports are free.
[[ -n ${APISERVER:-} ]] || APISERVER=none exec unshare --net "$0"
ip link set lo up
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../integration/support/shell.sh"
export no_proxy=127.0.0.1
layout=$TREE/build/dist/apim-images
registry=127.0.0.1:5000
declare -A cpu=([amd64]=x86_64 [arm64]=aarch64)

# unpack SOURCE ARCHITECTURE: the image to $TMP/image, and its files to $TMP/root.
unpack() {
	local layer
	rm -rf "$TMP/image" "$TMP/root" && mkdir "$TMP/root"
	skopeo copy -q --src-tls-verify=false --override-arch "$2" "$1" "oci:$TMP/image"
	same "$2" "$(skopeo inspect "oci:$TMP/image" | jq -r .Architecture)"
	for layer in $(skopeo inspect --raw "oci:$TMP/image" | jq -r '.layers[].digest[7:]'); do tar -C "$TMP/root" -xf "$TMP/image/blobs/sha256/$layer"; done
}

# inside ARCHITECTURE ARGUMENT...: qemu in $TMP/root. It refuses a program for another CPU.
inside() {
	cp "/usr/bin/qemu-${cpu[$1]}-static" "$TMP/root/qemu"
	chroot "$TMP/root" /qemu "${@:2}"
}

test_each_program_finds_its_libraries() {
	local arch name program
	for arch in amd64 arm64; do
		for name in operator portal toolkit gateway products samples; do
			unpack "oci:$layout:$name" "$arch"
			grep -x 'VERSION_ID="13"' "$TMP/root/etc/os-release"
			for program in "$TMP"/root/usr/*bin/*; do
				[[ $program != */gateway-copy ]] || continue
				inside "$arch" -E LD_TRACE_LOADED_OBJECTS=1 -E LD_WARN=1 -E LD_BIND_NOW=1 "${program#"$TMP/root"}" >"$TMP/libraries" 2>&1
				grep -q libc.so.6 "$TMP/libraries"
				fails grep -E 'not found|undefined' "$TMP/libraries"
			done
		done
	done
}

test_the_copier_runs_in_an_image_without_libraries() {
	local arch
	for arch in amd64 arm64; do
		unpack "oci:$layout:gateway" "$arch"
		rm -rf "${TMP:?}"/root/{lib,lib64,usr/lib}
		inside "$arch" /usr/bin/gateway-copy /usr/bin/gateway-copy /tmp/copy
		cmp "$TMP/root/usr/bin/gateway-copy" "$TMP/root/tmp/copy"
	done
}

test_nats_and_kaniko_start() {
	local arch
	for arch in amd64 arm64; do
		unpack "oci:$layout:nats" "$arch"
		inside "$arch" /nats-server --version | grep '^nats-server: v2'
		unpack "oci:$layout:kaniko" "$arch"
		inside "$arch" /kaniko/executor version | grep -i kaniko
	done
}

# append DIGEST-FILE [FLAG...]: the last stage of a build, by the image of Kaniko.
append() {
	unpack "oci:$layout:kaniko" amd64
	echo '{"document": 1}' >"$TMP/root/documents.jsonl"
	mkdir "$TMP/root/proc"
	unshare --root "$TMP/root" --mount-proc /kaniko/append "$registry/gateway:1" /documents.jsonl /etc/gateway/documents.jsonl \
		--destination="$registry/shop:1" --digest-file=/digest --label=title=Shop --insecure --insecure-pull "${@:2}"
	cp "$TMP/root/digest" "$1"
}

test_the_image_of_an_api_is_an_index() {
	local arch
	skopeo copy -q --all --dest-tls-verify=false "oci:$layout:gateway" "docker://$registry/gateway:1"
	append "$TMP/first"
	append "$TMP/second"
	cmp "$TMP/first" "$TMP/second"
	for arch in amd64 arm64; do
		unpack "docker://$registry/shop@$(<"$TMP/first")" "$arch"
		same '{"document": 1}' "$(<"$TMP/root/etc/gateway/documents.jsonl")"
		same Shop "$(skopeo inspect "oci:$TMP/image" | jq -r .Labels.title)"
		inside "$arch" /usr/sbin/nginx -v
	done
	append "$TMP/one" --custom-platform=linux/arm64
	same arm64 "$(skopeo inspect --tls-verify=false "docker://$registry/shop@$(<"$TMP/one")" | jq -r .Architecture)"
}

# cases_pass ARCHITECTURE [OPTION...]: all of tests/conformance/cases, in a container of the gateway's image.
cases_pass() {
	local start="exec tests/conformance/container.sh $TMP/image ${*:2}"
	start+=' -v $CONFORMANCE_DIR/contract.json:/etc/gateway/contract.json -v $CONFORMANCE_DIR/credentials:/etc/gateway/credentials'
	start+=' -v $CONFORMANCE_DIR/../trust:/etc/gateway/trust -v $CONFORMANCE_DIR/resolv.conf:/etc/resolv.conf -v $CONFORMANCE_DIR/hosts:/etc/hosts'
	start+=' -e GATEWAY_TOKEN_PORT=9096 -e GATEWAY_PRE_STOP_SECONDS=0 >/dev/null'
	unpack "oci:$layout:gateway" "$1"
	tests/conformance/remote.py --url http://127.0.0.1:9090 --https https://127.0.0.1:9095 --tokens https://127.0.0.1:9096 \
		--metrics http://127.0.0.1:9797 --dir "$TMP/cases-$1" --start "$start" | tee "$TMP/cases" | grep -v '^ok'
	grep ' passed, 0 failed, 0 left out' "$TMP/cases"
}

test_the_cases_pass_in_the_image_for_amd64() {
	cases_pass amd64
}

# The launcher starts nginx through a script, so the kernel needs no handler for arm64.
# The client budgets count CPU time, of which an emulated handshake takes much more.
test_the_cases_pass_in_the_image_for_arm64() {
	mkdir "$TMP/emulator"
	cp /usr/bin/qemu-aarch64-static /bin/busybox "$TMP/emulator"
	printf '%s\n' '#!/emulator/busybox sh' 'exec /emulator/qemu-aarch64-static /usr/sbin/nginx "$@"' >"$TMP/emulator/nginx"
	chmod 755 "$TMP/emulator"{,/nginx}
	cases_pass arm64 -v "$TMP/emulator:/emulator" -x /emulator/qemu-aarch64-static -e GATEWAY_NGINX=/emulator/nginx -e GATEWAY_CLIENT_BUDGET=10000
}

printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: $TMP/registry}}" "http: {addr: '$registry'}" >"$TMP/registry.yml"
docker-registry serve "$TMP/registry.yml" >"$TMP/registry.log" 2>&1 &
server=$!
trap 'kill "$server"; rm -rf "$TMP"' EXIT
curl -sf --retry 30 --retry-delay 1 --retry-connrefused -o /dev/null "http://$registry/v2/" || exit 1
run_tests
