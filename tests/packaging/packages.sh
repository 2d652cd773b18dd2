#!/usr/bin/env bash
# packages.sh: signs the packages of make dist with a new key, and verifies them by the commands of docs/how-to/build-the-packages.md.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# In a network of its own: no signature can reach a public log, and the registry's port is free.
[[ -n ${APISERVER:-} ]] || APISERVER=none exec unshare --net "$0"
ip link set lo up
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../integration/support/shell.sh"
PATH=$TREE/build/tools/cosign/bin:$TREE/build/tools/syft/bin:$TREE/build/tools/actionlint/bin:$PATH
export COSIGN_PASSWORD=throw-away SYFT_CHECK_FOR_APP_UPDATE=false no_proxy=127.0.0.1
version=$(deploy/dist/version.sh)
registry=127.0.0.1:5000/apim
out=$TMP/publish

# documented TEXT: runs the manual's block of code that has the text.
documented() {
	awk -v RS='```' -v text="$1" 'NR % 2 == 0 && index($0, text)' "$TREE/docs/how-to/build-the-packages.md" |
		sed "1d; s|registry.example/apim|$registry|" | grep . >"$TMP/commands" && (cd "$out" && bash -e "$TMP/commands")
}

# refuses MESSAGE TEXT
refuses() { fails documented "$2" >"$TMP/refusal" 2>&1 && grep -E "$1" "$TMP/refusal"; }

release() {
	COSIGN_KEY=$TMP/cosign.key deploy/dist/release.sh build/dist "$out"
	cp "$TMP/cosign.pub" "$out"
}

test_a_signed_release_is_verified() {
	release
	documented verify-blob
	same "$(cd "$out" && printf '%s\n' api* quickstart.sh | sort)" "$(cut -c67- "$out/SHA256SUMS" | sort)"
}

test_a_changed_archive_is_refused_with_any_checksums() {
	release
	echo >>"$out/apim-images-$version.tar"
	refuses 'tar: FAILED' verify-blob
	(cd "$out" && sha256sum api* >SHA256SUMS)
	refuses 'invalid signature' verify-blob
}

test_without_a_key_no_old_signature_stays() {
	release
	deploy/dist/release.sh build/dist "$out" | grep 'not signed'
	fails test -e "$out/SHA256SUMS.sig"
}

test_a_pushed_image_is_verified_and_a_changed_one_is_not() {
	release
	COSIGN_KEY=$TMP/cosign.key build/dist/apim-images/push.sh "http://$registry"
	documented 'cosign verify '
	skopeo copy -q --all --dest-tls-verify=false oci:build/dist/apim-images:toolkit "docker://$registry/gateway:$version"
	refuses 'no signatures found' 'cosign verify '
}

# TYPE:NAME:VERSION of each Debian package and Go module that syft finds.
# A note in a library names its source package, which is no second component.
components() { # scan IMAGE, or convert LIST
	syft "$@" -q -o syft-json | jq -r '.artifacts[] | select(.foundBy != "elf-binary-package-cataloger") | select(.type == "deb" or (.type == "go-module" and (.version | test("^(v|go)?[0-9]"))))
		| "\(.type):\(.name):\(.version | ltrimstr("go"))"' | sort -u
}

test_the_lists_have_what_syft_finds_in_the_images() {
	local name digest list
	release
	while IFS=': ' read -r name digest; do
		list=$out/apim-image-$name-$version.spdx.json
		same "$digest" "sha256:$(jq -r '.packages[0].checksums[0].checksumValue' "$list")"
		skopeo copy -q "oci:build/dist/apim-images:$name" "oci:$TMP/$name"
		components scan "oci-dir:$TMP/$name" >"$TMP/found"
		test -s "$TMP/found"
		same '' "$(components convert "$list" | comm -13 - "$TMP/found")"
	done <build/dist/apim-images/digests.yaml
}

test_apictl_and_the_chart_have_lists() {
	release
	same 3 "$(components convert "$out/apictl-linux-amd64.spdx.json" | grep -cE '^deb:(libcurl4-openssl-dev|libssl-dev|libnats-dev):')"
	same "$(cut -d' ' -f2 build/dist/apim-images/digests.yaml | sort)" "$(jq -r '.packages[1:][].versionInfo' "$out/apim-operator-$version.spdx.json" | sort)"
}

test_the_workflows_pass_actionlint() {
	actionlint .github/workflows/*.yaml
}

printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: $TMP/registry}}" "http: {addr: '${registry%/*}'}" >"$TMP/registry.yml"
docker-registry serve "$TMP/registry.yml" >"$TMP/registry.log" 2>&1 &
server=$!
trap 'kill "$server"; rm -rf "$TMP"' EXIT
curl -sf --retry 30 --retry-delay 1 --retry-connrefused -o /dev/null "http://${registry%/*}/v2/" || exit 1
(cd "$TMP" && cosign generate-key-pair 2>/dev/null) || exit 1
run_tests
