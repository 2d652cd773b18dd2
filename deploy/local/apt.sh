#!/usr/bin/env bash
# apt.sh [PACKAGE...]: installs the Debian packages that the project builds, tests and runs with, and those named. Does nothing
# when all are there, and never removes a package.
# apt.sh --gateway [PACKAGE...]: the same with only what builds and runs the toolkit and a gateway, but for the headers that
# hack/try.sh unpacks.
set -euo pipefail

gateway=(
	make gcc libc6-dev pkg-config ca-certificates curl
	nginx libpcre2-dev zlib1g-dev libssl-dev libcjson-dev libyaml-dev libprotobuf-c-dev protobuf-c-compiler
	liblua5.4-dev libexpat1-dev
)
others=(
	# the local cluster
	containernetworking-plugins docker-registry buildah apache2-utils
	iptables conntrack iproute2 util-linux procps busybox-static openssl jq zstd
	# the operator
	ccache mold clang clang-format clang-tidy llvm libclang-rt-dev
	libcurl4-openssl-dev libnats-dev libmicrohttpd-dev libzip-dev uthash-dev
	# its gateway
	nginx-dev
	# its tests
	libcmocka-dev libcjose-dev libjansson-dev valgrind cppcheck shellcheck universal-ctags wrk nghttp2-client python3 python3-pip python3-yaml lua5.4 git
	python3-pytest python3-pytest-xdist python3-hpack python3-venv
)
# Docker's own package has both programs, and conflicts with Debian's.
for program in containerd runc; do command -v "$program" >/dev/null || others+=("$program"); done
case ${1:-} in
--gateway) packages=("${gateway[@]}" "${@:2}") ;;
-*)
	echo "apt: $1 is no option; usage: deploy/local/apt.sh [--gateway] [PACKAGE...]" >&2
	exit 2
	;;
*) packages=("${gateway[@]}" "${others[@]}" "$@") ;;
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

# make -j installs several tools at once, and apt-get update does not wait for its lock.
exec 8<"$0"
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
