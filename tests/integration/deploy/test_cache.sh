#!/usr/bin/env bash
# test_cache.sh: deploy/local/prune.sh, which cleans the cache of programs while other builds use it.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
export APIM_CACHE=$TMP/cache

test_a_folder_that_was_just_unpacked_from_an_old_archive_stays() {
	mkdir -p "$TMP/package" "$APIM_CACHE/unpacked"
	tar -C "$TMP/package" --mtime=2020-01-01 -c . | tar -C "$APIM_CACHE/unpacked" -x
	deploy/local/prune.sh
	test -d "$APIM_CACHE/unpacked"
}

test_an_unused_folder_is_deleted() {
	mkdir -p "$APIM_CACHE/unused"
	deploy/local/prune.sh '0 seconds'
	fails test -d "$APIM_CACHE/unused"
}

run_tests
