#!/usr/bin/env bash
# push.sh REGISTRY: pushes the images of this folder, as REGISTRY/NAME:VERSION.
#
# REGISTRY is like registry.example/apim, with http:// in front if it has no TLS. Log in first with `skopeo login` or `docker login`.
# With COSIGN_KEY, a private key of cosign, each image is signed in the registry.
# Standard output is the list `images` of a kustomization that uses them.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
[[ $# == 1 && $1 == [!-]* ]] || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
fail() { echo "push: $1" >&2 && exit 1; }
[[ -f $here/digests.yaml ]] || fail "$here has no images: in a checkout, run make push REGISTRY=$1"
command -v skopeo >/dev/null || fail "skopeo is missing: install it, as with apt-get install skopeo"
[[ -z ${COSIGN_KEY:-} ]] || command -v cosign >/dev/null || fail "cosign is missing: install version 3, or unset COSIGN_KEY"
registry=${1#*://} verify=true plain=false images=images:
registry=${registry%/}
[[ $1 != http://* ]] || verify=false plain=true

while IFS=': ' read -r name digest; do
	target=$registry/$name:$(<"$here/VERSION")
	skopeo copy -q --all --preserve-digests --retry-times 2 --dest-tls-verify=$verify "oci:$here:$name" "docker://$target" ||
		fail "$target was not pushed: check the address (http:// for a registry without TLS), and run skopeo login ${registry%%/*}"
	[[ -z ${COSIGN_KEY:-} ]] || cosign sign --yes --recursive --key "$COSIGN_KEY" --allow-http-registry=$plain --allow-insecure-registry=$plain \
		--use-signing-config=false --new-bundle-format=false --tlog-upload=false "$registry/$name@$digest" </dev/null >&2 ||
		fail "$target was not signed: check COSIGN_KEY and COSIGN_PASSWORD, and run cosign login ${registry%%/*}"
	echo "pushed $target" >&2
	images+=$'\n'"  - {name: \"172.30.0.1:5000/$name\", newName: \"$registry/$name\", digest: \"$digest\"}"
done <"$here/digests.yaml"
echo "$images"
