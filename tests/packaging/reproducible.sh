#!/usr/bin/env bash
# reproducible.sh: a copy of the tree, in another folder, with another umask and without ccache, builds the same release.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
unset MAKEFLAGS COSIGN_KEY
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH

make --no-print-directory release
umask 077
git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -C "$copy" -xm --no-same-permissions
CCACHE_DISABLE=1 make --no-print-directory -C "$copy" release
if diff build/publish/SHA256SUMS "$copy/build/publish/SHA256SUMS"; then
	echo "ok - two builds give the same checksums and digests"
else
	diff build/dist/apim-images/digests.yaml "$copy/build/dist/apim-images/digests.yaml" || true
	echo "not ok - two builds give the same checksums and digests"
	exit 1
fi
