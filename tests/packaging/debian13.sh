#!/usr/bin/env bash
# debian13.sh: make try and the unit tests in a chroot of Debian 13, which has only make and the sources at first.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
root=$PWD/build/debian13

# Mounts and processes end with the command.
inside() {
	# shellcheck disable=SC2016 # the inner shell expands them
	unshare --mount --pid --fork --kill-child sh -ec 'mount --rbind /dev "$0/dev"; mount -t proc proc "$0/proc"
		exec chroot "$0" env -u MAKEFLAGS -u JOB_SLOTS -u RESULT_SCOPE -u APIM_CACHE -C /src PATH=/usr/sbin:/usr/bin HOME=/root sh -ec "$1"' "$root" "$1"
}

# check SENTENCE COMMAND
check() {
	inside "$2" || { echo "not ok - $1" && exit 1; }
	echo "ok - $1"
}

if [[ ! -f $root/complete ]]; then
	deploy/local/apt.sh mmdebstrap
	rm -rf --one-file-system "$root"
	debian_sources deb | mmdebstrap --quiet --mode=root --variant=apt --include=make --dpkgopt=force-unsafe-io trixie "$root" -
	touch "$root/complete"
fi
cp /etc/resolv.conf /etc/hosts "$root/etc"
mkdir -p "$root/src" "$root/usr/local/share"
cp -r /usr/local/share/ca-certificates "$root/usr/local/share" # the downloads need the same CAs as on this machine
find "$root/src" -mindepth 1 -maxdepth 1 ! -name build -exec rm -r {} +
git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -C "$root/src" -x

check "make try works on Debian 13" 'make try && make try-stop'
check "all packages of the project install on Debian 13" deploy/local/apt.sh
check "everything builds on Debian 13, and the unit tests pass" "make -j$(nproc) --keep-going all unit golden"
