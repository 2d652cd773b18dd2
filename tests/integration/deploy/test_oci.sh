#!/usr/bin/env bash
# test_oci.sh: deploy/dist/oci.py writes the image that buildah builds from the same context.
# full (system): buildah needs root
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
work=$TMP
# shellcheck source=deploy/images/buildah.sh
. deploy/images/buildah.sh
context=$TMP/amd64

# context_create DOCKERFILE: with small files in place of the programs.
context_create() {
	local file
	rm -rf "$context" "$TMP"/{ours,theirs}
	mkdir -p "$context"/{links,root/tmp,root/srv}
	for file in nats-server kaniko-executor assemble ca-certificates.crt config.json root/.hidden "root/srv/$(printf 'long é %.0s' {1..20})"; do
		echo "$file" >"$context/$file"
	done
	chmod 755 "$context"/{nats-server,kaniko-executor,assemble}
	chmod 1777 "$context/root/tmp"
	ln -s assemble "$context/links/build"
	ln -s srv "$context/root/data"
	cp "$1" "$context/Dockerfile"
}

# describe LAYOUT: prints the image's configuration, and its files with their contents.
describe() {
	local layer
	skopeo copy -q --override-arch amd64 "oci:$1:image" "dir:$1/copy"
	skopeo inspect --config "dir:$1/copy" | jq -S 'del(.history, .rootfs) | .config.Env |= sort'
	layer=$1/copy/$(jq -r '.layers[].digest[7:]' "$1/copy/manifest.json")
	tar --numeric-owner -tvf "$layer" | sort
	tar -xOf "$layer" | sort
}

test_buildah_builds_the_same_images() {
	local dockerfile
	for dockerfile in "$TMP/recipe" deploy/local/images/{nats,kaniko}/Dockerfile; do
		context_create "$dockerfile"
		deploy/dist/oci.py "$TMP/ours" image "$context"
		"${buildah[@]}" bud -q --isolation chroot --timestamp 0 --identity-label=false --platform linux/amd64 -t "oci:$TMP/theirs:image" "$context"
		describe "$TMP/ours" >"$TMP/ours.txt"
		describe "$TMP/theirs" | diff - "$TMP/ours.txt"
	done
}

test_times_and_owners_do_not_change_the_layout() {
	context_create "$TMP/recipe"
	deploy/dist/oci.py "$TMP/first" image "$context"
	find "$context" -exec touch -h -d 2001-02-03 {} + -exec chown -h 1234:1234 {} +
	deploy/dist/oci.py "$TMP/second" image "$context"
	diff -r "$TMP/first" "$TMP/second"
}

test_each_part_is_listed_after_those_that_it_refers_to() {
	context_create "$TMP/recipe"
	cp -a "$context" "$TMP/arm64"
	deploy/dist/oci.py "$TMP/ours" image "$context" "$TMP/arm64" >"$TMP/contents"
	same 'blob blob manifest blob blob manifest index' "$(cut -d' ' -f2 "$TMP/contents" | xargs)"
	same arm64 "$(skopeo inspect --override-arch arm64 "oci:$TMP/ours:image" | jq -r .Architecture)"
}

test_no_instruction_is_ignored() {
	local line
	# shellcheck disable=SC2016 # a variable of the Dockerfile
	for line in 'FROM debian' 'RUN true' 'COPY --chown=1 root /' 'COPY missing /' 'ENV A b' 'ENV A=$B' 'EXPOSE 53/udp' 'ENTRYPOINT run'; do
		context_create "$TMP/recipe"
		echo "$line" >>"$context/Dockerfile"
		fails deploy/dist/oci.py "$TMP/ours" image "$context" 2>&1 | grep -F "has \"$line\""
	done
}

cat >"$TMP/recipe" <<END
FROM scratch
COPY root/ /
COPY config.json /etc/
USER 10001:10001
EXPOSE 9090 9095
STOPSIGNAL SIGQUIT
ENTRYPOINT ["/usr/sbin/nginx", "-e", "stderr"]
END
run_tests
