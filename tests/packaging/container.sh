#!/usr/bin/env bash
# container.sh: deploy/container.sh with podman, in a copy of the sources. mmdebstrap makes the base image, so no registry is needed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
# shellcheck source=tests/poll.sh
. tests/poll.sh
work=$PWD/build/container base=docker.io/library/debian:13

deploy/local/apt.sh podman catatonit mmdebstrap
mkdir -p "$work/src"
# podman keeps its files here, and needs neither systemd nor CAP_SYS_RESOURCE.
export ENGINE=podman CONTAINERS_CONF=$work/containers.conf CONTAINERS_STORAGE_CONF=$work/storage.conf BUILDAH_ISOLATION=chroot
cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_config_dir = "$work/network"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
tmp_dir = "$work/tmp"
END
cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$work/storage"
runroot = "/run/apim-container-test"
END
trap 'podman rm --all --force >/dev/null' EXIT
if ! podman image exists "$base"; then
	debian_sources deb | mmdebstrap --quiet --mode=root --variant=apt --dpkgopt=force-unsafe-io trixie "$work/base.tar" -
	podman import --quiet --change 'ENV PATH=/usr/sbin:/usr/bin' "$work/base.tar" "$base"
	rm "$work/base.tar"
fi
find "$work/src" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -C "$work/src" -x
cd "$work/src"
git init -q

# check SENTENCE COMMAND…
check() {
	"${@:2}" || { echo "not ok - $1" && exit 1; }
	echo "ok - $1"
}

deploy/container.sh try >"$work/try.log" 2>&1 &
try=$!
has_ended() { ! kill -0 "$try"; }
has_settled() { grep 'Ctrl-C stops' "$work/try.log" || has_ended; }
call() { bash -c "$(grep -m 1 '^  curl ' "$work/try.log") -sS --noproxy 127.0.0.1" | grep Apples; }
is_silent() { ! call; }
poll 1800 /dev/null has_settled || true
cat "$work/try.log"
check "the call that make try prints in a container works on the host" call
kill -TERM "$try"
check "a signal stops the gateway" poll 60 /dev/null is_silent
check "checks run in a container" deploy/container.sh check-layers
check "the image for the packages runs make" deploy/container.sh dist --dry-run
