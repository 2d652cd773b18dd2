#!/usr/bin/env bash
# versions.sh [VERSION…]: the operator against the API server of other Kubernetes releases; default: the oldest and the newest.
# Each is built once from its Go modules, which takes some minutes.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
(($#)) || set -- 1.27.16 1.37.3

# Kubernetes' go.mod points at staging folders that a module download does not have.
build_apiserver() ( # VERSION FOLDER
	export CGO_ENABLED=0 GOFLAGS=-mod=mod GOGC=400
	rm -rf "$2" && mkdir -p "$2" && cd "$2"
	go mod init apiserver
	go mod edit -require "k8s.io/kubernetes@v$1"
	awk -v version="v0.${1#1.}" '/=> .\/staging/ { print "replace " $1 " => " $1 " " version }' \
		"$(cd / && go mod download -json "k8s.io/kubernetes@v$1" | jq -r .GoMod)" >>go.mod
	go build -trimpath -gcflags=all=-dwarf=false -ldflags "-s -w -X k8s.io/component-base/version.gitVersion=v$1" k8s.io/kubernetes/cmd/kube-apiserver
)

deploy/local/go.sh
for version; do
	folder=$CACHE/kube-apiserver-$version
	[[ -x $folder/kube-apiserver ]] || build_apiserver "$version" "$folder"
	echo "# $("$folder/kube-apiserver" --version)"
	for test in small_services builds modes; do
		KUBEBUILDER_ASSETS=$folder "tests/integration/operator/test_$test.sh"
	done
done
