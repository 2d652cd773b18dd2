#!/usr/bin/env bash
# tools.sh: installs the Debian packages that make dist needs, with a compiler for each of $ARCHITECTURES.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=deploy/dist/lib.sh
. "$here/lib.sh"
packages=(skopeo cmake g++ dpkg-dev debian-archive-keyring git jq python3 zstd)
for arch in "${architectures[@]}"; do
	triplet=$(triplet_of "$arch")
	[[ $arch == "$(dpkg --print-architecture)" ]] || packages+=("g++-${triplet/_/-}")
done
"$here/../local/apt.sh" --gateway "${packages[@]}"
