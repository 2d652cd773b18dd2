#!/usr/bin/env bash
# test_conformance_filter.sh: which tests make conformance CASES=… selects. No gateway is started.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

selected() { PYTHONPATH=tests/conformance python3 -Bc 'import run, sys; print(*run.names_matching(sys.argv[1]))' "$1"; }

test_spaces_and_underscores_select_the_same_test() {
	local name
	name=$(PYTHONPATH=tests/conformance python3 -Bc 'import openapi; print(openapi.STORIES[0].__name__)')
	same "$name" "$(selected "^$name$")"
	same "$name" "$(selected "^${name//_/ }$")"
}

test_a_filter_that_selects_nothing_fails() {
	expect_failure 1 'conformance: no test matches "no_such_test"; use words from the name of a test, with spaces or underscores' \
		tests/conformance/run.py "$TMP" no_such_test
}

run_tests
