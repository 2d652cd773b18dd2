#!/usr/bin/env bash
# go-check.sh lint|test: gofmt and go vet, or the unit tests, for builder-svc/assemble.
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
lint) "$(go env GOROOT)/bin/gofmt" -d . && go vet "${go_flags[@]}" . ;;
test) go test "${go_flags[@]}" -vet=off -v | sed 's/^--- PASS:/ok -/; s/^--- FAIL:/not ok -/' ;;
*) echo "usage: go-check.sh lint|test" >&2 && exit 2 ;;
esac
