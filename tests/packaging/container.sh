#!/usr/bin/env bash
# container.sh: deploy/container.sh with podman, in a copy of the sources.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=tests/packaging/podman.sh
. tests/packaging/podman.sh
# shellcheck source=tests/poll.sh
. tests/poll.sh
work=$PWD/build/container
export ENGINE=podman

deploy/local/apt.sh slirp4netns
trap 'podman rm --all --force >/dev/null' EXIT
mkdir -p "$work/src"
find "$work/src" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -C "$work/src" -x
cd "$work/src"
git init -q

has_ended() { ! kill -0 "$try"; }
has_settled() { grep 'Ctrl-C stops' "$work/try.log" || has_ended; }
call() { bash -c "$(grep -m 1 '^  curl -k https://127\.0\.0\.1:' "$work/try.log") -sS --noproxy 127.0.0.1" | grep Apples; }
is_silent() { ! call; }
plans_one_architecture() { ARCHITECTURES=amd64 deploy/container.sh dist --dry-run | grep 'for arch in amd64;'; }

# uses_platform MACHINE TARGET PLATFORM: on that kind of machine, the script builds and runs the image for that platform.
uses_platform() {
	mkdir -p "$work/bin"
	printf '#!/bin/sh\necho %s\n' "$1" >"$work/bin/uname"
	chmod +x "$work/bin/uname"
	[[ $(PATH=$work/bin:$PATH ENGINE=/bin/echo deploy/container.sh "$2" | grep -c -e "--platform $3 ") == 2 ]]
}
check "try needs no emulator on Linux for arm64" uses_platform aarch64 try linux/arm64
check "dist needs no emulator on a Mac" uses_platform arm64 dist linux/arm64
check "the tests keep the architecture of their tools" uses_platform aarch64 unit linux/amd64

# Like Docker Desktop, slirp4netns makes only published ports reachable.
for network in '' slirp4netns; do
	rm -f "$work/try.log"
	ENGINE_NETWORK=$network deploy/container.sh try >"$work/try.log" 2>&1 &
	try=$!
	poll 1800 /dev/null has_settled || true
	cat "$work/try.log"
	check "the call that make try prints in a container works on the host (network: ${network:-default})" call
	kill -TERM "$try"
	check "a signal stops the gateway" poll 60 /dev/null is_silent
	wait "$try" || true
done

mkdir -p build/dist
chown 0 build/dist
chown 1234 .
check "the image for the packages runs make with the caller's variables" plans_one_architecture
check "the packages belong to the owner of the checkout" test "$(stat -c %u build/dist)" = 1234
chown 0 .
check "checks run in a container" deploy/container.sh check-layers
