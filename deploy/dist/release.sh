#!/usr/bin/env bash
# release.sh DIST OUT: copies the packages of this version from DIST to OUT, with the chart's list of components and SHA256SUMS.
#
#   COSIGN_KEY  a private key of cosign, or the URI of one: it signs SHA256SUMS. COSIGN_PASSWORD has its password
set -euo pipefail
umask 022
(($# == 2)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
dist=$1 out=$2
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=deploy/local/env.sh
. "$here/../local/env.sh"
# shellcheck source=deploy/dist/sbom.sh
. "$here/sbom.sh"
version=$("$here/version.sh")
chart=apim-operator-$version

mkdir -p "$out"
rm -f "$out"/{apim-*,apictl-linux-*,quickstart.sh,SHA256SUMS*}
cp "$dist/apim-images-$version.tar" "$dist/$chart.tgz" "$dist/quickstart.sh" "$dist"/apictl-linux-* "$dist"/apim-images/*.spdx.json "$out"
sed 's/^\(.*\): /oci \1 /' "$dist/apim-images/digests.yaml" | sbom_write apim-operator "$(sha256_of "$out/$chart.tgz")" >"$out/$chart.spdx.json"
(cd "$out" && export LC_ALL=C && sha256sum apictl-linux-* apim-* quickstart.sh >SHA256SUMS)

if [[ -z ${COSIGN_KEY:-} ]]; then
	echo "release: $out is not signed: set COSIGN_KEY to sign it"
	exit
fi
cosign sign-blob --yes --key "$COSIGN_KEY" --use-signing-config=false --new-bundle-format=false --tlog-upload=false \
	--output-signature "$out/SHA256SUMS.sig" "$out/SHA256SUMS" >/dev/null
echo "release: $out is signed"
