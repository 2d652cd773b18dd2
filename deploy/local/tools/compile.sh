#!/usr/bin/env bash
# compile.sh DIR PACKAGE...: builds main packages into DIR, under the names that Go gives them. Prints packages as they are built, and the progress.
#
# All test tools come from one module, so that what they share is compiled once.
set -euo pipefail
dir=$(readlink -m "$1")
shift
cd "$(dirname "$(readlink -f "$0")")"
# shellcheck source=deploy/go-build.sh
. ../../go-build.sh
# With the toolchain of the shipped programs, the packages that they share with the tools are compiled once.
cd ../../nats
go_pin_toolchain
cd "$OLDPWD"

kubernetes=$(version_of k8s.io/kubernetes)
minor=${kubernetes#v1.}
# Unstamped binaries call themselves v0.0.0-master+$Format, which clients that parse the version refuse.
stamps=''
for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
	stamps+=" -X $package.gitVersion=$kubernetes -X $package.gitMajor=1 -X $package.gitMinor=${minor%.*}"
	stamps+=" -X $package.gitTreeState=clean -X $package.gitCommit=go-module -X $package.buildDate=1970-01-01T00:00:00Z"
done
stamps+=" -X main.version=$(version_of github.com/nats-io/natscli)"
stamps+=" -X go.universe.tf/metallb/internal/version.version=$(version_of go.universe.tf/metallb)"
stamps+=" -X github.com/projectcontour/contour/internal/build.Version=$(version_of github.com/projectcontour/contour)"

# These libraries are most of the code, and compile much faster without optimisation. Only Kubernetes itself needs their speed.
if [[ " $* " != *" ./kube "* ]]; then
	for libraries in k8s.io sigs.k8s.io github.com/nats-io; do go_flags+=("-gcflags=$libraries/...=-dwarf=false -N -l"); done
fi

go_build "$dir" "$stamps" "$@"
