#!/usr/bin/env bash
# compile.sh DIR: builds the programs of the build image, executor and assemble, into DIR.
# With UNPATCHED=1, it leaves out kaniko.patch, so that a test can compare the two executors.
set -euo pipefail
dir=$(readlink -m "${1:?usage: compile.sh DIR}")
cd "$(dirname "$(readlink -f "$0")")"
# shellcheck source=deploy/go-build.sh
. ../../deploy/go-build.sh
go_pin_toolchain
kaniko=github.com/osscontainertools/kaniko

# These tags add the logins of the clouds. They also add build contexts in buckets, which need large libraries and which no build
# of the operator uses. So a copy of Kaniko is compiled, without those three files.
go_flags+=('-tags=aws,azure,google')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go mod download $kaniko # without it, Go names no folder
cp -r --no-preserve=mode "$(go list -m -f '{{.Dir}}' $kaniko)" "$work/kaniko"
rm "$work"/kaniko/pkg/buildcontext/{gcs,s3,azureblob}.go
[[ -n ${UNPATCHED:-} ]] || git -C "$work/kaniko" --git-dir=/dev/null apply <kaniko.patch # fails unless every hunk matches exactly
cp -r . "$work/assemble"
cd "$work/assemble"
go mod edit -replace=$kaniko=../kaniko # a relative path, because the program records it

go_build "$dir" "-X $kaniko/pkg/version.version=$(version_of $kaniko)" $kaniko/cmd/executor .
