#!/usr/bin/env bash
# conformance.sh [PATTERN]: all conformance tests, with the programs, the nginx and the libraries that make dist ships for amd64.
#
# Most tests start their own gateways, and read their files and processes. So the libraries of Debian 13 are mounted over this
# machine's, for this process only.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
[[ -n ${HAS_OWN_MOUNTS:-} ]] || HAS_OWN_MOUNTS=1 exec unshare --mount tests/packaging/conformance.sh "$@"
debian=$(readlink -e build/amd64/debian) || { echo "conformance: run make dist first" >&2 && exit 1; }
libraries=/usr/lib/x86_64-linux-gnu

mount --bind "$debian/usr/sbin/nginx" /usr/sbin/nginx
mount -t overlay overlay -o "lowerdir=$debian$libraries:$libraries" "$libraries"
exec tests/conformance/run.sh build/amd64/release "$@"
