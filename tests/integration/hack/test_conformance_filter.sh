#!/usr/bin/env bash
# test_conformance_filter.sh: which tests make conformance CASES=… selects. No gateway is started.
# full (system): it collects all conformance tests several times
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

selected() { tests/conformance/run.sh "$TMP" "$@" --collect-only | sed -n '/: afterwards: /d; s|^[a-z_/]*\.py::||p'; }

test_spaces_and_underscores_select_the_same_test() {
	local name
	name=$(selected openapi.py | sed -n 1p)
	same "$name" "$(selected "^$name$")"
	same "$name" "$(selected "^${name//_/ }$")"
}

test_each_test_is_in_exactly_one_part() {
	selected . --part=every-change >"$TMP/default"
	selected . --part=wide >"$TMP/wide"
	same "$(selected . | sort)" "$(sort "$TMP/default" "$TMP/wide")"
}

test_a_filter_that_selects_nothing_fails() {
	fails tests/conformance/run.sh "$TMP" no_such_test 2>"$TMP/said"
	grep -F 'conformance: no test matches "no_such_test"; use words from the name of a test, with spaces or underscores' "$TMP/said"
}

# The build folder has no gateway.
test_a_failed_test_names_the_filter_that_selects_its_file() {
	TMPDIR=$TMP fails tests/conformance/run.sh "$TMP" revoked.py >"$TMP/said"
	grep '^not ok - a revoked token' "$TMP/said"
	same '# repeat with CASES=revoked.py' "$(grep '^# repeat' "$TMP/said" | sort -u)"
	fails grep '^ok' "$TMP/said"
}

run_tests
