#!/usr/bin/env bash
# vulnerabilities.sh [FLAG...]: fails if a shipped Go program calls code with a known vulnerability.
# The flags are those of govulncheck, which asks vuln.go.dev unless -db names a copy.
set -euo pipefail
# shellcheck source=deploy/local/env.sh
. "$(dirname "$(readlink -f "$0")")/../deploy/local/env.sh"
# shellcheck source=deploy/go-build.sh
. "$REPO/deploy/go-build.sh"

scan() { # GROUP ARGUMENT...
	echo "# $1"
	cd "$(shipped_module_of "$1")" && go_pin_toolchain && go run "${go_flags[@]}" golang.org/x/vuln/cmd/govulncheck@v1.10.0 "${@:2}"
}

"$LOCAL/go.sh"
status=0
scan nats "$@" tool || status=1
scan kaniko "$@" -tags=aws,azure,google tool . || status=1
exit $status
