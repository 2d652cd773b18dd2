#!/usr/bin/env bash
# dockerfile.sh OUT: builds the packages into OUT with podman and the Dockerfile. As under Docker's seccomp profile, the commands of
# the build can neither call unshare nor mount anything.
set -euo pipefail
(($# == 1)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
umask 022
out=$(readlink -m "$1")
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=tests/packaging/podman.sh
. tests/packaging/podman.sh
version=$(deploy/dist/version.sh)
apictl=$out/apictl-linux-$(dpkg --print-architecture)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cat >"$work/seccomp.json" <<END
{
  "defaultAction": "SCMP_ACT_ALLOW",
  "syscalls": [{"names": ["unshare", "setns", "mount", "fsopen", "open_tree", "move_mount", "pivot_root"], "action": "SCMP_ACT_ERRNO"}]
}
END

build() { podman build --network host "$@"; }
build_confined() { build --security-opt "seccomp=$work/seccomp.json" "$@"; }

# is_denied COMMAND: the command works in a build with CAP_SYS_ADMIN, unless that build has our seccomp profile.
is_denied() {
	cp /bin/busybox "$work"
	printf 'FROM %s\nCOPY busybox /\nRUN /busybox %s\n' "$base" "$1" >"$work/Dockerfile"
	build --quiet --no-cache --cap-add SYS_ADMIN "$work" >/dev/null || return
	! build_confined --no-cache --cap-add SYS_ADMIN "$work" >"$work/log" 2>&1 && grep -iE 'not permitted|permission denied' "$work/log"
}

# is_refused ARGUMENT MESSAGE
is_refused() { ! build_confined --target gateway --build-arg "$1" . >"$work/log" 2>&1 && grep -F "$2" "$work/log"; }

apictl_runs() { "$apictl" version | grep -F "$version"; }
chart_has_digests() { tar -xOf "$out/apim-operator-$version.tgz" apim-operator/digests.yaml | cmp - "$out/apim-images/digests.yaml"; }
blobs_are_listed() {
	cut -d' ' -f3 "$out/apim-images/contents.txt" | cut -d: -f2 | sort -u |
		diff - <(sha256sum "$out"/apim-images/blobs/sha256/* | cut -c1-64 | sort)
}
sample_is_private() { ! grep -r -e LoadBalancer -e default-security-jwt "$out/apim-images/sample"; }

check "the commands of a build cannot call unshare" is_denied 'unshare --uts true'
check "the commands of a build cannot mount" is_denied 'mount -t tmpfs none /mnt'
check "a mirror must be a URL" is_refused DEBIAN_MIRROR=mirror.example 'DEBIAN_MIRROR is "mirror.example"'
check "a file name is not taken for a certificate" is_refused EXTRA_CA_CERTS=ca.crt 'EXTRA_CA_CERTS contains no certificate'

rm -rf "$out"/{apim-*,apictl-linux-*,quickstart.sh}
mkdir -p "$out"
check "podman builds the packages" build_confined --output "$out" \
	--build-arg={DEBIAN_MIRROR,DEBIAN_SECURITY_MIRROR,EXTRA_CA_CERTS,CONDA_FORGE,GOPROXY,GOSUMDB,NPM_CONFIG_REGISTRY} .
check "apictl runs on this machine" apictl_runs
check "the chart names the images that were built" chart_has_digests
check "contents.txt lists exactly the blobs of the layout" blobs_are_listed
check "the sample has no load balancer and no default Security" sample_is_private
check "quickstart.sh is executable" test -x "$out/quickstart.sh"
check "every user can read the packages" test -z "$(find "$out" -mindepth 1 ! -perm -o=r)"
