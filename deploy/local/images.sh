#!/usr/bin/env bash
# images.sh [NAME...]: builds the third-party images and pushes them to the local registry, when their content has changed.
set -euo pipefail
# shellcheck source=lib/unit.sh
LOCAL=$(dirname "$(readlink -f "$0")") && . "$LOCAL/lib/unit.sh"
# shellcheck source=lib/say.sh
. "$LOCAL/lib/say.sh"
# shellcheck source=lib/context.sh
. "$LOCAL/lib/context.sh"
all=(pause toolbox coredns metallb-controller metrics-server nats kaniko) # the others of images/ only if named

# ingredients NAME: all that the content of an image depends on. A program's cache path names its version and build.
ingredients() {
	cat "$LOCAL/images/$1"/*
	case $1 in
	pause) gcc --version && dpkg-query -W libc6-dev ;;
	toolbox) dpkg-query -W curl busybox-static ca-certificates ;;
	envoy) dpkg-query -W libc6 ;;
	traefik) readlink -f "$REPO/build/tools/traefik" && dpkg-query -W libc6 ;;
	keda | envoy-gateway) readlink "$REPO/build/tools/$1" ;;
	acmesolver) readlink "$REPO/build/tools/cert-manager" ;;
	*) readlink -f "$TOOLS_BIN/$(program_of "$1")" ;;
	esac
}

group_of() {
	case $1 in
	metallb-controller) echo metallb ;;
	*) echo "$1" ;;
	esac
}

push() {
	local name=$1 image stamp_file stamp dir started=$EPOCHREALTIME
	image=$(image_of "$name")
	# Beside the registry's own files, so that both go together.
	stamp_file=$STATE/registry/stamps/$name
	stamp="$image $(ingredients "$name" | sha256sum | cut -d' ' -f1)"
	if [[ -f $stamp_file && $(<"$stamp_file") == "$stamp" ]] && in_registry "$image"; then return; fi
	dir=$work/$name
	mkdir "$dir"
	fill "$name" "$dir"
	"${buildah[@]}" bud -q --isolation chroot --timestamp 0 -t "$image" "$dir" >/dev/null
	"${buildah[@]}" push -q --tls-verify=false "$image"
	"${buildah[@]}" rmi "$image" >/dev/null
	mkdir -p "${stamp_file%/*}"
	echo "$stamp" >"$stamp_file"
	say "pushed $image"
}

in_registry() {
	local path=${1#*/}
	curl -sf --max-time 5 -o /dev/null -I -H 'Accept: application/vnd.oci.image.manifest.v1+json' \
		"http://${REGISTRY%%/*}/v2/${path%:*}/manifests/${path##*:}"
}

names=("$@")
((${#names[@]})) || names=("${all[@]}")
cluster_require
unit_running registry || die "the registry does not run; deploy/local/up.sh starts it"
exec 8>"$STATE/images.lock"
flock 8
# All of buildah's own files belong in the state folder.
buildah=(buildah --root "$STATE/buildah" --runroot "$STATE/buildah-run" --storage-driver vfs)
printf '[network]\nnetwork_config_dir = "%s"\n' "$STATE/buildah-network" >"$STATE/buildah.conf"
export CONTAINERS_CONF=$STATE/buildah.conf
work=$(mktemp -d "$STATE/images.XXXXXX")
trap 'rm -rf "$work"' EXIT
for name in "${names[@]}"; do
	[[ -d $LOCAL/images/$name ]] || die "no such image: $name (there are: ${all[*]})"
	case $name in
	pause | toolbox | envoy) ;;
	traefik | keda | envoy-gateway) "$LOCAL/counterparts.sh" "$name" 8>&- ;;
	acmesolver) "$LOCAL/counterparts.sh" cert-manager 8>&- ;;
	*) "$LOCAL/build.sh" "$(group_of "$name")" 8>&- ;;
	esac
	push "$name"
done
say "${#names[@]} images are in the registry"
