#!/usr/bin/env bash
# test_apt.sh: deploy/local/apt.sh on a machine with Docker's own packages. apt only simulates, on a copy of the package database.
# full (system): it needs root
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

package() { printf '%s\n' "Package: $1" 'Version: 1' 'Architecture: all' 'Maintainer: none' 'Description: none' "${@:2}" ''; }
installed() { package "$@" 'Status: install ok installed'; }
offered() { package "$@" "Filename: ./$1.deb" 'Size: 1'; }

mkdir -p "$TMP"/{dpkg,archive,lists/partial,cache/archives/partial,empty}
{
	awk -v RS= -v ORS='\n\n' '$2 !~ /^(containerd|containerd\.io|runc|docker\.io|docker-ce)$/' /var/lib/dpkg/status |
		grep -vE '^(Pre-Depends|Depends|Conflicts|Breaks):' # podman, for one, depends on Debian's runc
	installed containerd.io 'Provides: containerd, runc' 'Conflicts: containerd, runc' 'Replaces: containerd, runc'
	installed docker-ce 'Depends: containerd.io'
} >"$TMP/dpkg/status"
{
	offered containerd
	offered runc
	offered harmless
	offered rival 'Conflicts: docker-ce'
} >"$TMP/archive/Packages"
echo "deb [trusted=yes] file:$TMP/archive ./" >"$TMP/sources.list"
cat >"$TMP/apt.conf" <<-END
	Dir::State { status "$TMP/dpkg/status"; lists "$TMP/lists"; };
	Dir::Etc { sourcelist "$TMP/sources.list"; sourceparts "$TMP/empty"; parts "$TMP/empty"; };
	Dir::Cache "$TMP/cache";
	APT::Get::Simulate true;
	APT::Sandbox::User root;
END
export APT_CONFIG=$TMP/apt.conf DPKG_ADMINDIR=$TMP/dpkg

planned() { awk '/^(Inst|Remv) / { print $1, $2 }' "$TMP/out"; }

test_the_containerd_of_docker_is_used() {
	deploy/local/apt.sh harmless | tee "$TMP/out"
	expect 'Inst harmless' planned
}

test_an_installation_that_would_remove_a_package_is_refused() {
	fails deploy/local/apt.sh rival >"$TMP/out" 2>&1
	expect '' planned
	grep -F 'would remove docker-ce:' "$TMP/out"
}

run_tests
