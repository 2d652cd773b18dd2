#!/usr/bin/env bash
# Prints what hooks cost. Takes half a minute; trust the medians.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
make -s build/release/libgateway.a
program=$(mktemp)
trap 'rm -f "$program"' EXIT
# shellcheck disable=SC2046
cc -std=c23 -D_GNU_SOURCE -O2 -I. bench/hook/hook.c build/release/libgateway.a -o "$program" $(pkg-config --libs libcrypto libcjson lua5.4 yaml-0.1) -lm
echo '| The script | CPU time, µs |'
echo '|---|---|'
"$program"
