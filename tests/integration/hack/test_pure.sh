#!/usr/bin/env bash
# test_pure.sh: make check-pure (hack/pure.sh) finds I/O in each pure part. One object file of a copy of the build is given a call.
# full (system): it tests only a check
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
objects=$(readlink -f "${APICTL%/*}/../obj")

check_with_call() { # FILE FUNCTION
	rm -rf "$TMP/obj" && cp -rs "$objects" "$TMP/obj" && rm "$TMP/obj/$1.o"
	cc -fno-builtin -r -o "$TMP/obj/$1.o" "$objects/$1.o" -xc - <<<"void $2(void); void added(void) { $2(); }"
	hack/pure.sh "$TMP" api-svc watcher 2>&1
}

test_a_call_of_a_pure_function_passes() {
	check_with_call api-svc/reconcile json_parse
}

test_io_is_found_in_each_pure_part() {
	local row
	for row in api-svc/reconcile:{file_replace,clock_real,RAND_bytes} compiler/conf:{fopen,contract_load_file} \
		gateway/core/core:{connect,offer_write} gateway/hook/hook:luaL_loadfilex lib/base/str:getenv watcher/index:write; do
		fails check_with_call "${row%:*}" "${row#*:}" >"$TMP/said"
		same "${row%:*}.c uses ${row#*:}" "$(cut -d, -f1 "$TMP/said")"
	done
}

run_tests
