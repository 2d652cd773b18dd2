#!/usr/bin/env bash
# test_rules.sh: which files make check looks at (hack/rules.mk), in a small repository of its own.
# full (system): it needs the linters
# shellcheck disable=SC2016,SC2317 # the fault is not to be expanded; tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
unset MAKEFLAGS MAKELEVEL LINT_CACHE
export APIM_CACHE=$TMP/cache

repository() {
	mkdir "$TMP/$1" && cd "$TMP/$1"
	git init -q
	(cd "$TREE" && tar c Makefile .clang-{format,tidy} .{node,python}-version proto deploy/{dist/lib.sh,local/{env.sh,toolchain.sh,lib/conda.sh}} \
		hack tests/tests.mk gateway/nginx/module.mk) | tar x
	printf '/build/\n/hack/\n/deploy/dist/\n/deploy/local/\n' >.gitignore
	git -C "$TREE" ls-files -z | xargs -0 dirname | sort -u | xargs -d '\n' mkdir -p
	echo 'int a;' >lib/base/a.h
	printf '#!/bin/bash\necho "%s"\n' one >deploy/one.sh
	git add .
}

test_a_fault_in_a_file_that_git_does_not_know_is_found() {
	repository new
	make -s check-shell check-format
	printf '#!/bin/bash\necho $1\n' >deploy/new.sh
	echo 'int  b;' >lib/base/b.h
	fails make -s check-shell >"$TMP/out"
	grep -x 'not ok - shellcheck/deploy/new.sh: exit status 1' "$TMP/out"
	fails make -s check-format >"$TMP/out"
	grep -F 'lib/base/b.h:1:' "$TMP/out"
}

# linter_wrap NAME: from here on, that linter logs its runs, and its version includes $PATCH.
linter_wrap() {
	mkdir -p "$TMP/$1"
	printf '#!/bin/bash\nif [[ $1 == --version ]]; then echo "$PATCH"; else echo "$*" >>%q; fi\nexec %q "$@"\n' "$TMP/runs" "$(command -v "$1")" >"$TMP/$1/$1"
	chmod +x "$TMP/$1/$1"
	PATH=$TMP/$1:$PATH
}

test_only_what_changed_is_checked_again() {
	repository changed
	printf '#!/bin/bash\n# shellcheck source=deploy/one.sh\n. deploy/one.sh\n' >deploy/user.sh
	printf '#!/bin/bash\necho two\n' >deploy/two.sh
	linter_wrap shellcheck
	make -s check-shell
	: >"$TMP/runs"
	echo 'echo again' >>deploy/one.sh
	make -s check-shell
	same "deploy/one.sh deploy/user.sh" "$(sed 's/.* //' "$TMP/runs" | sort | xargs)"
}

# runs_in_a_clone ARGUMENT...: runs make in a new copy of the repository, and prints its status and how often the linter ran.
runs_in_a_clone() {
	local clone status=0
	clone=$(mktemp -d -p "$TMP")
	: >"$TMP/runs"
	cp -r . "$clone"
	make -s -C "$clone" "$@" >"$TMP/out" 2>&1 || status=$?
	echo "status $status, runs $(wc -l <"$TMP/runs")"
}

test_clang_tidy_runs_again_only_for_another_header_flag_configuration_or_version() {
	repository tidy
	linter_wrap clang-tidy-22
	printf '#include "lib/base/c.h"\nint half(int n);\n' >lib/base/b.h
	echo '#define PARTS 2' >lib/base/c.h
	printf '#include "lib/base/b.h"\nint half(int n) { return n / PARTS; }\n' >lib/base/b.c
	expect 'status 0, runs 1' runs_in_a_clone check-tidy
	echo 'int unrelated;' >lib/base/d.h
	expect 'status 0, runs 0' runs_in_a_clone check-tidy
	expect 'status 0, runs 1' runs_in_a_clone check-tidy LINT_CACHE=
	expect 'status 0, runs 1' runs_in_a_clone check-tidy STD=-std=gnu23
	PATCH=1 expect 'status 0, runs 1' runs_in_a_clone check-tidy
	sed -i 's/value: 80/value: 70/' .clang-tidy
	expect 'status 0, runs 1' runs_in_a_clone check-tidy
	echo 'int _Reserved(void);' >>lib/base/c.h
	expect 'status 2, runs 1' runs_in_a_clone check-tidy
	expect 'status 2, runs 1' runs_in_a_clone check-tidy
	grep 'c.h:.*bugprone-reserved-identifier' "$TMP/out"
}

test_shellcheck_runs_again_for_a_file_that_is_sourced_indirectly() {
	repository sourced
	linter_wrap shellcheck
	printf '#!/bin/bash\n. deploy/middle.sh\necho "$word"\n' >deploy/top.sh
	printf '#!/bin/bash\n. "$HERE/bottom.sh"\n' >deploy/middle.sh
	printf '#!/bin/bash\nexport word=1\n' >deploy/bottom.sh
	expect 'status 0, runs 4' runs_in_a_clone check-shell
	expect 'status 0, runs 0' runs_in_a_clone check-shell
	sed -i s/word/other/ deploy/bottom.sh
	expect 'status 2, runs 3' runs_in_a_clone check-shell
}

test_a_fault_in_javascript_is_found() {
	repository javascript
	mkdir build && ln -s "$TREE/build/tools" build/tools
	echo "document.title = 'a';" >portal/site/pages/a.js
	make -s check-javascript
	echo 'document.title = titel;' >portal/site/pages/b.js
	fails make -s check-javascript >"$TMP/out"
	grep no-undef "$TMP/out"
	echo "document.title  =  'b';" >portal/site/pages/b.js
	fails make -s check-javascript >"$TMP/out"
	grep 'not ok - prettier/portal/site/pages' "$TMP/out"
}

test_a_reason_or_code_that_the_manual_lacks_is_found() {
	repository reasons
	echo '#define REASON_A "ByMacro"' >lib/base/a.h
	echo 'plan_event(p, "Warning", "ByCall", "%s is gone", "Secret");' >lib/base/a.c
	echo 'reader_warn(r, "OfCompiler", p, "is ignored");' >compiler/a.c
	echo 'Only a row counts: `ByMacro`' | tee docs/reference/messages/conditions.md >docs/reference/messages/documents.md
	fails make -s check-messages >"$TMP/out"
	same 'ByCall ByMacro OfCompiler' "$(sed -n 's/.*: \(\w*\) is not in docs.*/\1/p' "$TMP/out" | sort | xargs)"
	echo '| `ByMacro`, `ByCall` | cause | remedy |' >docs/reference/messages/conditions.md
	echo '| `OfCompiler` | cause | remedy |' >docs/reference/messages/documents.md
	make -s check-messages
}

test_a_missing_folder_of_sources_is_an_error() {
	repository missing
	make -s check-headers
	mv gateway/hook gateway/renamed
	fails make -s check-headers 2>"$TMP/out"
	grep -F 'the folder gateway/hook does not exist' "$TMP/out"
}

test_a_circle_between_folders_is_found() {
	repository circle
	echo '#include "api-svc/inputs/b.h"' >api-svc/pod/a.c
	echo '#include "api-svc/pod/d.h"' >api-svc/status/c.c
	make -s check-layers
	echo '#include "api-svc/status/f.h"' >api-svc/inputs/e.c
	fails make -s check-layers >"$TMP/out"
	grep -F 'api-svc/inputs/e.c includes api-svc/status/f.h' "$TMP/out"
}

test_a_circle_between_files_is_found() {
	repository files
	echo '#include "lib/base/b.h"' >lib/base/a.c
	echo '#include "lib/base/a.h"' >lib/base/b.c
	fails make -s check-layers >"$TMP/out"
	grep -F 'lib/base/b.c includes lib/base/a.h' "$TMP/out"
}

# Linux refuses a command of more than 128 KiB. Any list of the tree's files exceeds this test's much lower limit.
test_no_command_of_make_lists_the_files_of_the_tree() {
	make -n -C "$TREE" BUILD="$TMP/build" all check lint unit golden golden-update integration sim access >"$TMP/commands"
	grep -q 'count\.awk' "$TMP/commands"
	same '' "$(awk 'length > 2048 { print substr($0, 1, 200) }' "$TMP/commands")"
}

run_tests
