#!/usr/bin/env bash
# compile.sh DIR: builds the shipped nats-server into DIR.
set -euo pipefail
dir=$(readlink -m "${1:?usage: compile.sh DIR}")
cd "$(dirname "$(readlink -f "$0")")"
# shellcheck source=deploy/go-build.sh
. ../go-build.sh
go_pin_toolchain
go_build "$dir" '' github.com/nats-io/nats-server/v2
