#!/usr/bin/env bash
# compile.sh DIR PACKAGE...: builds main packages into DIR, under the names that Go gives them. Prints packages as they are built, and the progress.
#
# All programs come from one module, so that what they share is compiled once.
set -euo pipefail
dir=$(readlink -m "$1")
shift
cd "$(dirname "$(readlink -f "$0")")"
export GOFLAGS=-mod=readonly GOWORK=off GOTOOLCHAIN=local CGO_ENABLED=0
export GOGC=400 # the compiler collects garbage less often: a fifth less processor time, some hundred MB more

version_of() { go list -m -f '{{.Version}}' "$1"; }
kubernetes=$(version_of k8s.io/kubernetes)
minor=${kubernetes#v1.}
# Unstamped binaries call themselves v0.0.0-master+$Format, which clients that parse the version refuse.
stamps="-s -w"
for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
	stamps+=" -X $package.gitVersion=$kubernetes -X $package.gitMajor=1 -X $package.gitMinor=${minor%.*}"
	stamps+=" -X $package.gitTreeState=clean -X $package.gitCommit=go-module -X $package.buildDate=1970-01-01T00:00:00Z"
done
stamps+=" -X github.com/osscontainertools/kaniko/pkg/version.version=$(version_of github.com/osscontainertools/kaniko)"
stamps+=" -X main.version=$(version_of github.com/nats-io/natscli)"
stamps+=" -X go.universe.tf/metallb/internal/version.version=$(version_of go.universe.tf/metallb)"
stamps+=" -X github.com/projectcontour/contour/internal/build.Version=$(version_of github.com/projectcontour/contour)"

# Kaniko without its build contexts in clouds and git: see kaniko/contexts.go.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go mod download github.com/osscontainertools/kaniko # without it, Go names no folder
cp -r . "$work/tools"
cd "$work/tools"
cp -r --no-preserve=mode "$(go list -m -f '{{.Dir}}' github.com/osscontainertools/kaniko)" ../kaniko
rm ../kaniko/pkg/buildcontext/{gcs,s3,azureblob,git}.go
cp kaniko/contexts.go ../kaniko/pkg/buildcontext/
go mod edit -replace=github.com/osscontainertools/kaniko=../kaniko # a relative path, because the program records it

# Nobody debugs these programs, and debugging information takes a tenth of the time.
flags=(-trimpath -buildvcs=false -gcflags=all=-dwarf=false)

# count_packages TOTAL: passes the lines on, each of them a package that is built, with the progress that deploy/stage.sh shows.
count_packages() {
	local line count=0 since=$EPOCHSECONDS
	while read -r line; do
		echo "$line"
		count=$((count + 1))
		((count % 20)) || echo "progress: $count $1 packages $since"
	done
}
total=$(go list "${flags[@]}" -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "$@" | grep -c .)
go build -v "${flags[@]}" -ldflags "$stamps" -o "$dir/" "$@" 2>&1 | count_packages "$total"
