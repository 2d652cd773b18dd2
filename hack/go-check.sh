#!/usr/bin/env bash
# go-check.sh download|lint|test: downloads the libraries of builder-svc/assemble, checks it with gofmt and go vet, or runs its unit tests.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
# shellcheck source=deploy/go-build.sh
. deploy/go-build.sh
deploy/local/go.sh
cd builder-svc/assemble
go_pin_toolchain
# With the flags of the build, its libraries are compiled only once.
case ${1:-} in
download) go mod download ;;
lint) "$(go env GOROOT)/bin/gofmt" -d . && go vet "${go_flags[@]}" . ;;
test) go test "${go_flags[@]}" -vet=off -v | sed 's/^--- PASS:/ok -/; s/^--- FAIL:/not ok -/' ;;
*) echo "usage: go-check.sh download|lint|test" >&2 && exit 2 ;;
esac
