#!/usr/bin/env bash
# apt.sh [SET] [PACKAGE...]: installs a set of Debian packages, and those named. It does nothing if all are there, and never removes one.
#
#   --gateway   builds and runs the toolkit and a gateway, apart from the headers that hack/try.sh unpacks
#   --cluster   builds everything, and runs the local cluster
#   --tests     builds everything, and runs the tests of make test that need no cluster
#   no SET      all of these, the linters, and the tools of the wider tests
set -euo pipefail

gateway=(
	make binutils libc6-dev pkg-config ca-certificates curl bzip2
	nginx libpcre2-dev zlib1g-dev libssl-dev libcjson-dev libyaml-dev libprotobuf-c-dev protobuf-c-compiler
	liblua5.4-dev libexpat1-dev
)
operator=(
	ccache libcurl4-openssl-dev libnats-dev libmicrohttpd-dev libzip-dev uthash-dev nginx-dev
	iproute2 util-linux procps openssl jq zstd git
)
cluster=(containernetworking-plugins docker-registry buildah apache2-utils iptables conntrack busybox-static)
tests=(libcmocka-dev lua5.4)
development=(
	clang-22 clang-tidy-22 llvm-22 libclang-rt-22-dev clang-format shellcheck
	libcjose-dev libjansson-dev valgrind time wrk nghttp2-client libnghttp2-dev
)
# Docker's own package has both programs, and conflicts with Debian's.
for program in containerd runc; do command -v "$program" >/dev/null || cluster+=("$program"); done
# go.sh needs some Go to download the right one.
command -v go >/dev/null || tests+=(golang-go)
case ${1:-} in
--gateway) packages=("${gateway[@]}" "${@:2}") ;;
--cluster) packages=("${gateway[@]}" "${operator[@]}" "${cluster[@]}" "${@:2}") ;;
--tests) packages=("${gateway[@]}" "${operator[@]}" "${tests[@]}" "${@:2}") ;;
-*)
	echo "apt: $1 is no option; usage: deploy/local/apt.sh [--gateway|--cluster|--tests] [PACKAGE...]" >&2
	exit 2
	;;
*) packages=("${gateway[@]}" "${operator[@]}" "${cluster[@]}" "${tests[@]}" "${development[@]}" "$@") ;;
esac

policy=/usr/sbin/policy-rc.d
fail() {
	echo "apt: $1 failed: its messages are above" >&2
	exit 1
}

installed=$(dpkg-query -W -f '${db:Status-Abbrev} ${Package}\n' "${packages[@]}" 2>/dev/null | awk '$1 == "ii" { print $2 }' || true)
missing=()
for package in "${packages[@]}"; do
	grep -qxF "$package" <<<"$installed" || missing+=("$package")
done
if ((${#missing[@]} == 0)); then
	echo "apt: all ${#packages[@]} packages are there"
	exit 0
fi

if ! command -v apt-get >/dev/null; then
	echo "apt: this machine has no apt-get: use Debian 12 or 13, or run make through deploy/container.sh" >&2
	exit 1
fi
if ((EUID != 0)); then
	echo "apt: missing packages: ${missing[*]}" >&2
	echo "apt: only root can install them: run 'sudo deploy/local/apt.sh${*:+ $*}', then repeat your command" >&2
	exit 1
fi

# Several jobs or clones may install at once, and apt-get update does not wait for its lock.
exec 8</var/lib/apt
flock 8

# Some of these packages start a daemon when they are installed: forbid it meanwhile.
if [[ ! -e $policy ]]; then
	printf '#!/bin/sh\nexit 101\n' >"$policy"
	chmod 755 "$policy"
	trap 'rm -f "$policy"' EXIT
fi

echo "apt: installing ${#missing[@]} of ${#packages[@]} packages: ${missing[*]}"
export DEBIAN_FRONTEND=noninteractive
options=(-o DPkg::Lock::Timeout=600 -q -y --no-install-recommends)
apt-get -q update || fail "apt-get update"
removed=$(apt-get install --simulate "${options[@]}" "${missing[@]}" | awk '$1 == "Remv" { print $2 }' | xargs) || true
if [[ -n $removed ]]; then
	echo "apt: installing these packages would remove $removed: remove that yourself, or use another machine" >&2
	exit 1
fi
install() { apt-get install --no-remove "${options[@]}" "${missing[@]}"; }
# After an interrupted installation apt-get refuses to work until dpkg has completed it.
install || { dpkg --configure -a && install; } || fail "apt-get install"
# Nor may they occupy our ports after a reboot.
if [[ -d /run/systemd/system ]]; then
	for daemon in containerd docker-registry nginx; do
		[[ " ${missing[*]} " != *" $daemon "* ]] || systemctl disable -q "$daemon" || true
	done
fi
echo "apt: done in ${SECONDS}s"
