#!/bin/sh
# container.sh TARGET [ARGUMENT...]: runs make in a container with Debian 13, for systems that are not Debian.
#
#   try                   serves the sample API, or API=FILE of this checkout, until Ctrl-C
#   dist, release         builds the packages
#   check, unit, sim, …   tests that need no cluster
#
# ENGINE is docker or podman; by default the first that is installed.
set -eu
fail() { echo "container: $1" >&2 && exit 2; }

# buildah and some tests mount folders.
privileged=true command='exec make "$@"'
case ${1:--} in
-*) sed -n '2,8s/^# \{0,1\}//p' "$0" >&2 && exit 2 ;;
demo | up | down | test | e2e) fail "make $1 needs the local cluster: use a virtual machine with Debian 12 or 13" ;;
push) fail "the container has no login for your registry: run deploy/container.sh dist, and then build/dist/apim-images/push.sh" ;;
try) stage=gateway privileged=false command='make "$@" && echo "In a container, Ctrl-C stops them." && exec sleep infinity' ;;
dist | dist-images | release) stage=packages ;;
*) stage=tests ;;
esac
engine=${ENGINE:-$(command -v docker || command -v podman)} || fail "neither docker nor podman is installed: install one of them"
terminal=false
[ ! -t 0 ] || terminal=true

cd "$(dirname "$0")/.."
"$engine" build --network host --target "$stage" --tag "apim-$stage" --file deploy/Containerfile deploy
# On the host's network, the addresses that make try prints are right for the host, too.
exec "$engine" run --rm --init --interactive=$terminal --tty=$terminal --privileged=$privileged --network host --security-opt label=disable \
	--volume "$PWD:/src" --volume apim-cache:/root --env COSIGN_PASSWORD --entrypoint sh "apim-$stage" -c "$command" make "$@"
