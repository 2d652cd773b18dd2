#!/usr/bin/env bash
# kaniko.sh IMAGE CHECKOUT...: prints the CPU time of Kaniko's container for one build, and the digest, with the programs of each checkout.
# IMAGE is the runtime image in skopeo's notation, such as oci:build/dist/apim-images:gateway. The checkouts take turns, RUNS times (default 5).
set -euo pipefail
(($# >= 2)) || { sed -n '2,3s/^# //p' "$0" >&2 && exit 2; }
tree=$(dirname "$(readlink -f "$0")")/../..
# shellcheck source=deploy/local/env.sh
. "$tree/deploy/local/env.sh"
cluster_require_for "$1"
TMP=$(mktemp -d)
trap 'jobs -p | xargs -r kill; rm -rf "$TMP"' EXIT
# shellcheck source=tests/port.sh
. "$tree/tests/port.sh"
registry=127.0.0.1:$(free_port)
base=$registry/gateway:1 root=$TMP/root checkouts=("${@:2}") runs=${RUNS:-5}
export USER=root

root_prepare() { # CHECKOUT
	rm -rf "$root"
	mkdir -p "$root"/{kaniko,proc,out}
	cp "$1/build/tools/bin/kaniko-executor" "$root/kaniko/executor"
	cp "$1/build/tools/bin/assemble" "$root/kaniko/build"
	cp "$tree/deploy/samples/scenario-1/products_swagger.yaml" "$root/out/bundle"
	printf 'FROM %s\nCOPY --chown=0:0 bundle /etc/gateway/documents.jsonl\n' "$base" >"$root/kaniko/recipe"
}

# Builds with the flags of a Job, and prints the CPU seconds.
build_time() { # REPOSITORY
	local TIMEFORMAT='%U %S'
	{
		time unshare --map-root-user --pid --fork --mount-proc --root "$root" /kaniko/build "$base" /out/bundle bundle --force \
			--dockerfile=/kaniko/recipe --context=/kaniko/context --reproducible --snapshot-mode=redo --digest-file=/kaniko/result \
			--insecure --insecure-pull --destination="$registry/$1:1" >"$TMP/log" 2>&1
	} 2>&1 | awk '{ print $1 + $2 }' || { cat "$TMP/log" >&2 && return 1; }
}

for checkout in "${checkouts[@]}"; do
	[[ -x $checkout/build/tools/bin/assemble ]] || { echo "kaniko: run $checkout/deploy/local/build.sh kaniko first" >&2 && exit 1; }
done
echo "{version: 0.1, storage: {filesystem: {rootdirectory: $TMP/registry}}, http: {addr: '$registry'}}" >"$TMP/registry.yml"
docker-registry serve "$TMP/registry.yml" >"$TMP/registry.log" 2>&1 &
curl -fs --retry 30 --retry-delay 1 --retry-connrefused -o /dev/null "http://$registry/v2/"
skopeo copy -q --all --src-tls-verify=false --dest-tls-verify=false "$1" "docker://$base"

for ((run = 0; run < runs; run++)); do
	for i in "${!checkouts[@]}"; do
		root_prepare "${checkouts[i]}"
		build_time "api-$run-$i" >>"$TMP/seconds-$i"
		awk 1 "$root/kaniko/result" >>"$TMP/digests-$i"
	done
done
printf '| Checkout | Median CPU seconds | Digests |\n|---|---|---|\n'
for i in "${!checkouts[@]}"; do
	echo "| $(basename "${checkouts[i]}" | sed 's/^[.]$/this one/') | $(sort -n "$TMP/seconds-$i" | sed -n "$((runs / 2 + 1))p") | $(sort -u "$TMP/digests-$i" | xargs) |"
done
