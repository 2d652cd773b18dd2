#!/usr/bin/env bash
# test_kaniko.sh: /kaniko/build with Kaniko's executor and a registry. Each build has a root folder of its own.
# full (system): it needs skopeo and a registry
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
"$(dirname "$0")/../../../deploy/local/build.sh" kaniko >&2 || exit 1 # before shell.sh hides the caches in HOME
"$(dirname "$0")/../../../deploy/local/counterparts.sh" unpatched-kaniko >&2 || exit 1
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
export no_proxy=127.0.0.1 USER=root # the image sets USER
tools=$TREE/build/tools/bin

root_prepare() { # BASE-TAG
	root=$(mktemp -d -p "$TMP") base=$registry/gateway:$1
	mkdir "$root"/{kaniko,proc,out}
	cp "$tools/kaniko-executor" "$root/kaniko/executor"
	cp "$tools/assemble" "$root/kaniko/build"
	ln -s build "$root/kaniko/append"
	printf 'FROM %s\nCOPY --chown=0:0 bundle /etc/gateway/bundle\n' "$base" >"$root/kaniko/recipe"
	echo documents >"$root/out/bundle"
}

# build IMAGE [FLAG...]: Kaniko replaces the files of its root.
build() {
	unshare --map-root-user --pid --fork --mount-proc --root "${root:?}" "/kaniko/${builder:-build}" "$base" /out/bundle bundle --force \
		--dockerfile=/kaniko/recipe --context=/kaniko/context --reproducible --digest-file=/kaniko/result \
		--insecure --insecure-pull --destination="$registry/$1" "${@:2}"
}

inspect() { skopeo inspect --tls-verify=false "${@:2}" "docker://$registry/$1"; }

test_the_executor_is_kanikos_main_package() {
	grep -aq $'path\tgithub.com/osscontainertools/kaniko/cmd/executor$' "$tools/kaniko-executor"
}

# Without its build tag, Kaniko skips a cloud's login in silence.
test_both_programs_have_the_logins_of_the_clouds() {
	local program cloud
	for program in kaniko-executor assemble; do
		for cloud in aws azure google; do grep -aqF "/pkg/creds/$cloud.go" "$tools/$program"; done
	done
}

test_each_architecture_is_built_and_the_index_is_reproducible() {
	local arch digest
	root_prepare both
	build shop:1 --label='title=a, "b"' 2>&1 | tee "$TMP/log"
	same 2 "$(grep -c 'Pushed ' "$TMP/log")"
	digest=$(<"$root/kaniko/result")
	same "$index application/vnd.oci.image.manifest.v1+json" "$(inspect shop:1 --raw | jq -r '"\(.mediaType) \(.manifests[0].mediaType)"')"
	for arch in amd64 arm64; do
		inspect shop:1 --override-arch "$arch" >"$TMP/image"
		same "$digest $arch a, \"b\"" "$(jq -r '"\(.Digest) \(.Architecture) \(.Labels.title)"' "$TMP/image")"
		same "$(inspect "gateway:$arch" | jq .Layers)" "$(jq '.Layers[:-1]' "$TMP/image")"
		same documents "$(curl -fsS "http://$registry/v2/shop/blobs/$(jq -r '.Layers[-1]' "$TMP/image")" | tar -xzO)"
	done
	root_prepare both
	build "bank:$(printf 'x%.0s' {1..128})" --label='title=a, "b"' # the longest tag
	same "$digest" "$(<"$root/kaniko/result")"
}

# digests_agree BASE-TAG DESTINATION-REGISTRY [FLAG...]: the patched executor pushes a complete image with the digest of the unpatched one.
digests_agree() {
	local digest repository=compared-$SRANDOM
	root_prepare "$1"
	registry=$2 build "$repository:patched" "${@:3}"
	test ! -e "$root/etc/passwd"
	digest=$(<"$root/kaniko/result")
	skopeo copy -q --all --src-tls-verify=false "docker://$2/$repository@$digest" "dir:$root/pulled"
	root_prepare "$1"
	cp "$TREE/build/tools/unpatched-kaniko/executor" "$root/kaniko/executor"
	registry=$2 build "$repository:unpatched" --cleanup "${@:3}" 2>&1 | tee "$TMP/log"
	fails grep 'Skipping unpacking' "$TMP/log"
	same "$(<"$root/kaniko/result")" "$digest"
}

test_the_patch_keeps_the_digest_of_every_kind_of_base() {
	local kind
	skopeo copy -q --{src,dest}-tls-verify=false --format v2s2 "docker://$registry/gateway:"{amd64,docker}
	for kind in amd64 both docker; do digests_agree "$kind" "$registry" --label=title=Shop; done
}

test_the_patch_keeps_the_digest_if_the_base_is_in_another_registry() {
	eventually curl -fs "http://$other/v2/"
	digests_agree both "$other"
}

test_the_patch_keeps_the_digest_with_an_administrators_options() {
	local flag
	for flag in --single-snapshot --compression=zstd --image-format=docker; do digests_agree both "$registry" "$flag"; done
	FF_KANIKO_REPRODUCIBLE_PRESERVE_BASE_LAYERS=false digests_agree amd64 "$registry"
}

test_the_layers_of_the_base_are_not_read() {
	local layer
	base_push unread
	layer=$(inspect gateway:unread | jq -r '.Layers[-1] | ltrimstr("sha256:")')
	shred --exact "$TMP/registry/docker/registry/v2/blobs/sha256/${layer:0:2}/$layer/data"
	root_prepare unread
	build unread:1
}

test_another_dockerfile_gets_the_files_of_the_base() {
	root_prepare both
	echo 'COPY --chown=apim:0 bundle /owned' >>"$root/kaniko/recipe" # only the base knows this user
	build owned:1
	test ! -e "$root/amd64"
}

test_with_the_images_variables_a_login_holds_for_its_whole_registry() {
	root_prepare amd64
	registry=$locked
	eventually curl -s "http://$registry/"
	mkdir "$root/kaniko/.docker"
	jq -n --arg key "$registry/v2/" '{auths: {($key): {username: "user", password: "right"}}}' >"$root/kaniko/.docker/config.json"
	# shellcheck disable=SC2046 # one argument each
	export $(grep -oE '(FF_\w+|DOCKER_CONFIG)=\S+' deploy/local/images/kaniko/Dockerfile)
	build locked:1
}

# The proxy refuses every push to a tag that begins with "fixed", as Harbor does for one that exists.
test_an_immutable_tag_gives_the_digest_that_it_has() {
	local kind builder digest proxy
	proxy=127.0.0.1:$(free_port)
	cat >"$TMP/nginx.conf" <<-END
		daemon off; master_process off; pid $TMP/nginx.pid;
		events {}
		http {
			access_log off; client_body_temp_path $TMP/bodies; proxy_set_header Host \$http_host;
			server {
				listen $proxy;
				if (\$request ~ "^PUT .*/manifests/fixed") { return 412 '{"errors":[{"code":"PRECONDITION","message":"configured as immutable"}]}'; }
				location / { proxy_pass http://$registry; }
			}
		}
	END
	nginx -c "$TMP/nginx.conf" -e stderr &
	# shellcheck disable=SC2064 # the pid of now
	trap "kill $!" EXIT
	eventually curl -fs "http://$proxy/v2/"
	for kind in amd64 both; do
		root_prepare "$kind"
		build "$kind:fixed"
		digest=$(<"$root/kaniko/result")
		for builder in build append; do
			root_prepare "$kind"
			registry=$proxy build "$kind:fixed" --label=forced=1
			same "$digest" "$(<"$root/kaniko/result")"
		done
		builder=build
	done
	root_prepare amd64
	registry=$proxy fails build missing:fixed 2>"$TMP/log"
	tail -n 1 "$TMP/log" | grep 'configured as immutable'
}

test_a_failed_build_writes_no_digest() {
	root_prepare amd64
	fails build failed:1 --label=broken 2>"$TMP/log"
	tail -n 1 "$TMP/log" | grep 'labels must be of the form key=value'
	test ! -e "$root/kaniko/result"
}

test_only_a_regular_file_reaches_kaniko() {
	root_prepare amd64
	ln -sf /kaniko/recipe "$root/out/bundle"
	fails build linked:1 2>"$TMP/log"
	grep 'too many levels of symbolic links' "$TMP/log"
	fails inspect linked:1
}

# base_push ARCHITECTURE: prints its entry of an index.
base_push() {
	install -d -m 755 "$TMP"/base/etc{,/gateway}
	echo 'apim:x:0:0::/:/sbin/nologin' >"$TMP/base/etc/passwd"
	touch "$TMP/base/$1"
	tar -C "$TMP/base" --owner=0 --group=0 -czf "$TMP/etc.tar.gz" etc
	tar -C "$TMP/base" --owner=0 --group=0 -czf "$TMP/base.tar.gz" "$1"
	eventually skopeo copy -q --dest-tls-verify=false "tarball:$TMP/etc.tar.gz:$TMP/base.tar.gz" "docker://$registry/gateway:$1" >&2 || return
	inspect "gateway:$1" --raw >"$TMP/manifest"
	jq -n --arg architecture "$1" --arg digest "$(skopeo manifest-digest "$TMP/manifest")" --argjson size "$(wc -c <"$TMP/manifest")" \
		'{mediaType: "application/vnd.oci.image.manifest.v1+json", $digest, $size, platform: {os: "linux", $architecture}}'
}

registry=127.0.0.1:$(free_port)
printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: $TMP/registry}}" "http: {addr: '$registry'}" >"$TMP/registry.yml"
start registry docker-registry serve "$TMP/registry.yml"
other=127.0.0.1:$(free_port)
sed "s/$registry/$other/; s|$TMP/registry|$TMP/other|" "$TMP/registry.yml" >"$TMP/other.yml"
start other docker-registry serve "$TMP/other.yml"
locked=127.0.0.1:$(free_port)
htpasswd -Bbn user right >"$TMP/passwords"
{ sed "s/$registry/$locked/" "$TMP/registry.yml" && echo "auth: {htpasswd: {realm: test, path: $TMP/passwords}}"; } >"$TMP/locked.yml"
start locked docker-registry serve "$TMP/locked.yml"
index=application/vnd.oci.image.index.v1+json
{ base_push amd64 && base_push arm64; } | jq -s --arg mediaType "$index" '{schemaVersion: 2, $mediaType, manifests: .}' |
	curl -fsS -X PUT -H "Content-Type: $index" --data-binary @- "http://$registry/v2/gateway/manifests/both" || exit 1
run_tests
