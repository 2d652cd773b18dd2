#!/usr/bin/env bash
# images.sh OUT: writes OUT/apim-images, an OCI layout with all images, their lists of components and push.sh,
# and the same as OUT/apim-images-VERSION.tar. Each image is an index for $ARCHITECTURES. Run compile.sh first.
#
# contents.txt in the layout lists all blobs and manifests, so that OUT/quickstart.sh can push them with curl.
set -euo pipefail
umask 022
out=$(readlink -m "${1:?usage: images.sh OUT}")
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
for library in deploy/dist/sbom.sh deploy/local/lib/context.sh deploy/images/rootfs.sh deploy/images/recipes/*.sh; do
	# shellcheck source=/dev/null
	. "$library"
done
layout=$out/apim-images
version=$(deploy/dist/version.sh)

# context_fill NAME FOLDER: prints the image's components.
context_fill() {
	if [[ -d deploy/local/images/$1 ]]; then
		fill "$1" "$2"
		components_of_go "$2/$(program_of "$1")"
		[[ $1 != kaniko ]] || components_of_debian ca-certificates
		return
	fi
	rootfs_context "$1" "$2"
	rootfs_describe "$2/root"
	# shellcheck disable=SC2046 # one argument each
	components_of_debian $(ls "$2/root/var/lib/dpkg/status.d")
	[[ $1 != operator && $1 != portal ]] || components_of_debian uthash-dev # headers only
	[[ $1 != portal ]] || sed -n 's/^MARKDOWN_IT=/npm markdown-it /p' deploy/local/counterparts.sh
}

# context_create NAME ARCHITECTURE: writes the build context $work/NAME/ARCHITECTURE, and prints the image's components.
# shellcheck disable=SC2034 # the recipes read these variables
context_create() {
	local B=build/$2/release SYSROOT=$REPO/build/$2/debian TOOLS_BIN=$REPO/build/$2/go TRIPLET STRIP context=$work/$1/$2
	TRIPLET=$(triplet_of "$2")
	STRIP=$(compiler_of "$2")-strip
	mkdir -p "$context"
	context_fill "$1" "$context"
}

deploy/local/go.sh
for arch in "${architectures[@]}"; do
	echo "images: building NATS and Kaniko for $arch"
	mkdir -p "build/$arch/go"
	for group in nats kaniko; do
		GOARCH=$arch "$(shipped_module_of $group)/compile.sh" "build/$arch/go" >"$work/go.log" || { tail -n 20 "$work/go.log" >&2 && exit 1; }
	done
	ln -sf executor "build/$arch/go/$(program_of kaniko)"
done
rm -rf "$layout" && mkdir -p "$layout"
for name in operator portal toolkit gateway nats kaniko products samples; do
	echo "images: building $name"
	for arch in "${architectures[@]}"; do context_create "$name" "$arch"; done >"$work/components"
	deploy/dist/oci.py "$layout" "$name" "$work/$name"/* >>"$layout/contents.txt"
	digest=$(tail -n 1 "$layout/contents.txt" | cut -d' ' -f3) # of the index
	echo "$name: $digest" >>"$layout/digests.yaml"
	sbom_write "$name" "${digest#sha256:}" <"$work/components" >"$layout/apim-image-$name-$version.spdx.json"
done
echo "$version" >"$layout/VERSION"
cp -r deploy/dist/push.sh deploy/{backup.sh,restore.sh,restore.jq,restore-plan.jq,crds} deploy/bus/streams.sh LICENSE NOTICE "$layout"
cp deploy/quickstart/registry.yaml "$layout/trial-registry.yaml"
install -m 755 deploy/quickstart/quickstart.sh "$out"
mkdir "$layout/sample"
cp deploy/samples/scenario-1/products_swagger.yaml tests/data/sample-token.jwt "$layout/sample"
# A load balancer would publish the backend without its gateway.
sed '/^  type: LoadBalancer$/d' deploy/samples/scenario-1/products_dep.yaml >"$layout/sample/products_dep.yaml"
# As the default Security, it would open every later API of the namespace to the sample token.
sed '/^#/d; /^  namespace:/d; s/name: default-security-jwt/name: sample-token/' deploy/controller-configs/default_security_cr.yaml >"$layout/sample/sample_security.yaml"
chmod -R a+rX "$layout" # the copies have the modes of the checkout
deploy/dist/archive.sh "$out" apim-images >"$out/apim-images-$version.tar"
