#!/usr/bin/env bash
# test_port.sh: tests/port.sh, which gives each server of a test its port.
# full (system): it tests only the harness
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

test_tests_side_by_side_never_get_the_same_port() {
	local lane
	for lane in 1 2 3 4; do
		for _ in {1..100}; do free_port; done >"$TMP/ports-$lane" &
	done
	wait
	same 400 "$(sort -u "$TMP"/ports-* | wc -l)"
}

run_tests
