#!/bin/sh
# container.sh TARGET [ARGUMENT...]: runs make in a container with Debian 13, for systems that are not Debian.
#
#   try                   serves the sample API, or API=FILE of this checkout, until Ctrl-C
#   dist, release         builds the packages
#   check, unit, sim, …   tests that need no cluster
#
# ENGINE is docker or podman; by default the first that is installed.
# ENGINE_NETWORK is the container's network. On any other than "host", try publishes the ports 9090 and 9095 on 127.0.0.1.
# The variables of docs/how-to/build-the-packages.md are passed on to the container.
set -eu
fail() { echo "container: $1" >&2 && exit 2; }

privileged=false command='exec make "$@"'
case ${1:--} in
-*) sed -n '2,10s/^# \{0,1\}//p' "$0" >&2 && exit 2 ;;
demo | up | down | test | e2e) fail "make $1 needs the local cluster: use a virtual machine with Debian 12 or 13" ;;
push) fail "the container has no login for your registry: run deploy/container.sh dist, and then build/dist/apim-images/push.sh" ;;
try) stage=gateway command='make "$@" && echo "In a container, Ctrl-C stops them." && exec sleep infinity' ;;
# make runs as root, so its packages are handed over to the owner of the checkout.
dist | dist-images | release) stage=packages command='make "$@" && { chown -fR --reference=. build/dist build/publish || true; }' ;;
*) stage=tests privileged=true ;; # some tests mount folders
esac
engine=${ENGINE:-$(command -v docker || command -v podman)} || fail "neither docker nor podman is installed: install one of them"
terminal=false
[ ! -t 0 ] || terminal=true

# The pinned tools of tests and releases are programs for amd64. The other targets run natively on arm64, where they need their own
# image and cache.
case $1/$(uname -m | sed s/aarch64/arm64/) in
try/arm64 | dist/arm64 | dist-images/arm64) platform=linux/arm64 suffix=-arm64 ;;
*) platform=linux/amd64 suffix='' ;;
esac
build_options="--platform $platform" run_options="--platform $platform"
# The packages have a build folder for each architecture, but try would share one with the tests.
[ "$1/$platform" != try/linux/arm64 ] || run_options="$run_options --env BUILD=build/native"
export ARCHITECTURES="${ARCHITECTURES:-amd64 arm64}"
for name in ARCHITECTURES DEBIAN_MIRROR DEBIAN_SECURITY_MIRROR EXTRA_CA_CERTS http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY; do
	printenv "$name" >/dev/null || continue
	build_options="$build_options --build-arg $name"
	run_options="$run_options --env $name"
done
for name in GOPROXY GOSUMDB NPM_CONFIG_REGISTRY CONDA_FORGE SOURCE_DATE_EPOCH COSIGN_PASSWORD; do
	run_options="$run_options --env $name"
done

# On the host's network, the addresses that make try prints are right for the host, too. That does not hold if the engine runs in a
# virtual machine.
default_network() {
	if [ "$(uname -s)" != Linux ] || "$engine" info 2>/dev/null | grep -q 'Operating System: Docker Desktop'; then
		echo bridge
	else
		echo host
	fi
}
network=${ENGINE_NETWORK:-$(default_network)}
if [ "$1" = try ] && [ "$network" != host ]; then
	run_options="$run_options --env GATEWAY_BIND=0.0.0.0 --publish 127.0.0.1:9090:9090 --publish 127.0.0.1:9095:9095"
fi

cd "$(dirname "$0")/.."
mkdir -p build # otherwise root would own it
# shellcheck disable=SC2086 # several words
"$engine" build $build_options --network host --target "$stage" --tag "apim-$stage$suffix" .
# shellcheck disable=SC2086 # several words
exec "$engine" run $run_options --rm --init --interactive=$terminal --tty=$terminal --privileged=$privileged --network "$network" \
	--security-opt label=disable --volume "$PWD:/src" --volume "apim-cache$suffix:/root" "apim-$stage$suffix" sh -c "$command" make "$@"
