#!/usr/bin/env bash
# test_run.sh: how make test runs its stages and ends (tests/run.sh), in a tree whose tests and cluster are one-line scripts.
# full (system): it tests only the harness
# shellcheck disable=SC2016,SC2317 # the scripts expand their variables; tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
unset MAKEFLAGS MAKELEVEL FULL T E2E LANES CI RESUME
export CLUSTER_LOCK=$TMP/cluster TEST_JOBS=3

script_write() { mkdir -p "${1%/*}" && printf '#!/bin/bash\n%s\n' "$2" >"$1" && chmod +x "$1"; }

tree_make() {
	local file
	cd "$(mktemp -d -p "$TMP")"
	tar c -C "$TREE" tests/{run.sh,parts.sh,parts.txt,jobs.sh,results.sh,poll.sh,summary.awk,e2e/run.sh} deploy/stage.sh hack/{check.sh,count.awk} | tar x
	for file in deploy/local/{preflight,apt,build,counterparts}.sh hack/up.sh tests/e2e/schemas.sh; do script_write "$file" :; done
	script_write deploy/local/env.sh 'CACHE=$PWD/build/cache; cluster_require() { :; }'
	for file in tests/{unit,golden,conformance,sim,integration,e2e}/0{1,2}-a.sh; do
		script_write "$file" 'echo 1 >>load; sleep 0.2; echo -1 >>load; echo "ok - $0"'
	done
	cat >Makefile <<-'END'
		all access test-libraries:
		e2e: ; @tests/e2e/run.sh $(E2E)
		build/release/%.log: % ; @hack/check.sh $@ $<
		logs = $(patsubst %,build/release/%.log,$(or $T,$(wildcard tests/$@/*)))
		.SECONDEXPANSION:
		unit golden conformance sim integration: $$(logs) ; @awk -f hack/count.awk -v all=1 $^
	END
	printf '%s\n' /build /load /out /ran /broken >.gitignore
	git init -q && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m test
}

failures() { fails tests/run.sh >out 2>&1 && sed '1,/^Failed:/d' out; }

most_jobs() { awk '(now += $1) > most { most = now } END { print most }' load; }

test_all_stages_share_the_budget() {
	tree_make
	same '12 passed, 0 failed' "$(TEST_JOBS=1 tests/run.sh | tail -n 1)"
	same 1 "$(most_jobs)"
}

test_the_runs_of_two_clones_share_the_budget() {
	local first
	tree_make
	TEST_JOBS=1 tests/run.sh &
	first=$!
	tree_make
	ln -s "$OLDPWD/load" load
	TEST_JOBS=1 tests/run.sh
	wait "$first"
	same '1 48' "$(most_jobs) $(wc -l <load)"
}

test_a_killed_job_frees_its_slot() {
	tree_make
	TEST_JOBS=1 fails bash -c '. tests/jobs.sh; jobs_share; job_run kill -KILL $$'
	TEST_JOBS=1 timeout "$PATIENCE" bash -c '. tests/jobs.sh; jobs_share; job_run true'
}

test_idle_work_runs_beside_the_other_parts() {
	tree_make
	script_write ./waits '. tests/poll.sh; poll $PATIENCE /dev/null grep SCHED_IDLE ran && echo "ok - waited"'
	script_write ./computes 'chrt -p $$ >ran; echo "ok - computed"'
	printf '%s\n' a $'\tstage a: ./waits' b $'\tstage b: false' c $'\tidle c: ./computes' >tests/parts.txt
	same '2 passed, 0 failed' "$(FULL='c a' tests/run.sh | tail -n 1)"
	FULL='a d' expect_failure 2 'FULL has "d": use 1, or some of: a b c' tests/run.sh
}

# Runs tests/run.sh, and prints the tests that really ran.
tests_ran() {
	: >ran
	rm -rf build/release
	tests/run.sh >out 2>&1 || true
	sort ran | xargs
}

test_a_resumed_part_repeats_only_what_has_failed_or_changed() {
	local name all='11-x 12-y stage test_x test_y'
	tree_make
	rm tests/integration/*
	for name in e2e/{11-x,12-y} integration/test_{x,y} stage; do
		script_write "tests/$name.sh" $'# full '$'(own): why\n'"echo ${name#*/} >>ran; ! grep -qsx ${name#*/} broken && echo 'ok - $name'"
	done
	printf '%s\n' own $'\t'{'run servers_run','stage whole: tests/stage.sh'} >tests/parts.txt
	export FULL=own RESUME=1
	printf '%s\n' 12-y test_y >broken
	expect "$all" tests_ran
	rm broken
	expect '12-y test_y' tests_ran
	same 3 "$(sed '1,/^Passed earlier:/d' out | grep -cE '(11-x|test_x.sh|whole), at ')"
	grep -x '| own | [0-9a-f]* | this | 5 passed, 0 failed |' out
	expect '' tests_ran

	echo '# an edit' | tee -a tests/e2e/11-x.sh README.md
	expect '11-x stage' tests_ran
	echo 'kind: API' >deploy/manifest.yaml
	expect "$all" tests_ran
	SAN=address expect "$all" tests_ran
	CI=true expect "$all" tests_ran
	FULL='' tests_ran
	FULL='' expect 'test_x test_y' tests_ran

	echo 11-x >broken
	RESUME='' expect "$all" tests_ran
	expect 11-x tests_ran
}

test_a_resumed_part_repeats_only_the_conformance_files_that_have_failed_or_changed() {
	local name build
	build=$(cd "$TREE" && readlink -f "$(dirname "$APICTL")/..")
	tree_make
	cp "$TREE"/tests/conformance/{run.sh,conftest.py,pytest.ini} tests/conformance
	ln -s "$TREE"/tests/conformance/{support,contract.json} tests/conformance
	for name in first second; do
		cat >"tests/conformance/$name.py" <<-END
			import pathlib, pytest
			@pytest.mark.story
			def $name(world, gateway):
			    print("$name", file=open("ran", "a"))
			    assert "$name" not in pathlib.Path("broken").read_text()
		END
	done
	printf '%s\n' own $'\t'"stage files: tests/conformance/run.sh $build" >tests/parts.txt
	export FULL=own RESUME=1
	echo second >broken
	expect 'first second' tests_ran
	: >broken
	expect second tests_ran
	grep -x '| own | [0-9a-f]* | this | 4 passed, 0 failed |' out
	echo '# an edit' >>tests/conformance/first.py
	expect first tests_ran
	echo 'An edit.' >README.md
	expect '' tests_ran
	grep -x '| own | [0-9a-f]* | this | 4 passed, 0 failed |' out
}

test_stages_run_side_by_side() {
	tree_make
	script_write tests/e2e/01-a.sh '. tests/poll.sh; touch one; poll $PATIENCE /dev/null test -e other'
	script_write tests/integration/01-a.sh '. tests/poll.sh; touch other; poll $PATIENCE /dev/null test -e one'
	tests/run.sh
}

test_a_run_ends_with_each_failure_and_its_command() {
	tree_make
	script_write tests/unit/01-a.sh 'printf "%s\n" "[       OK ] adds" "[  FAILED  ] "{sums,"1 test(s), listed below:",sums}; exit 1'
	script_write tests/integration/01-a.sh 'echo "not ok - twin"; exit 1'
	cp tests/integration/0{1,2}-a.sh
	script_write tests/e2e/02-a.sh 'exit 3'
	same '  sums
      make -j1 unit T=tests/unit/01-a.sh
  twin
      make -j2 integration PART=every-change T=tests/integration/01-a.sh
  twin
      make -j2 integration PART=every-change T=tests/integration/02-a.sh
  02-a ended with status 3
      make e2e FULL= E2E=02-a

9 passed, 4 failed' "$(failures)"
}

test_without_a_cluster_all_but_the_scenarios_run() {
	tree_make
	script_write hack/up.sh false
	same '  stage "cluster and operator"; stages that need it did not run
      hack/up.sh --minimal

10 passed, 1 failed' "$(failures)"
}

test_a_machine_that_cannot_run_the_cluster_skips_it_except_in_ci() {
	tree_make
	script_write deploy/local/preflight.sh 'echo "a warning"; echo "it needs root: use sudo" >&2; exit 1'
	tests/run.sh >out
	expect '  stage "cluster and operator"
      it needs root: use sudo
  stage "scenarios"
      it needs root: use sudo

10 passed, 0 failed, 2 skipped' sed '1,/^Skipped:/d' out
	same '10 passed, 2 failed' "$(CI=true failures | tail -n 1)"
	FULL=wide fails tests/run.sh
}

test_skipped_tests_are_listed_and_counted() {
	tree_make
	script_write tests/e2e/01-a.sh 'echo "skip - serverless: the cluster has Knative"'
	CI=true tests/run.sh >out
	expect '  serverless: the cluster has Knative

11 passed, 0 failed, 1 skipped' sed '1,/^Skipped:/d' out
}

test_a_filter_that_matches_nothing_is_named() {
	tree_make
	fails make unit logs=/dev/null T=tabels
	same 'T is "tabels"' "$(make unit logs=/dev/null T=tabels 2>&1 | grep -o '^T is "[a-z]*"')"
}

test_without_a_build_no_test_runs() {
	tree_make
	echo 'all: ; false' >>Makefile
	same '0 passed, 1 failed' "$(failures | tail -n 1)"
}

test_a_part_runs_only_its_scenarios() {
	tree_make
	echo '# full (fleet): why' >>tests/e2e/01-a.sh
	same '1 passed, 0 failed' "$(FULL=fleet tests/run.sh | tail -n 1)"
}

test_a_scenario_that_runs_alone_gets_the_tools_of_its_part() {
	tree_make
	script_write deploy/local/counterparts.sh 'touch "$@"'
	script_write tests/e2e/01-a.sh $'# full (upgrade): why\ntest -e helm && echo "ok - Helm is there"'
	make e2e E2E=01-a
}

test_a_failed_preparation_ends_a_part_but_a_failed_stage_does_not() {
	tree_make
	printf '%s\n' own $'\t'{'stage a: false','stage b: touch "b $cores"','prepare c: false','stage d: touch d'} >tests/parts.txt
	FULL=own fails tests/run.sh
	test -e 'b 1'
	test ! -e d
}

test_the_manual_and_the_tests_name_only_parts_of_the_table() {
	cd "$TREE"
	tests/run.sh --parts | sort >"$TMP/parts"
	same "$(<"$TMP/parts")" "$(sed -n '/^| Part |/,/^$/ s/^| `\([^`]*\)`.*/\1/p' tests/README.md | sort)"
	same '' "$(git grep -ohP ' full \(\K[a-z0-9-]+(?=\): )' tests ':!tests/tests.mk' | sort -u | comm -23 - "$TMP/parts")"
}

test_one_variable_scales_the_deadlines() {
	PATIENCE_SCALE=3 expect '360 360 600' bash -c '. tests/poll.sh; echo $PATIENCE $(patience_for 10) $(patience_for 200)'
	PATIENCE_SCALE=1.5 expect_failure 2 'PATIENCE_SCALE is "1.5": use a number from 1 to 99' bash tests/poll.sh
}

test_a_check_by_jq_fails_without_input() {
	fails jq -e . /dev/null
	fails jq --arg a b -re . /dev/null
	fails jq -e . <<<false
	expect true jq -e . <<<true
	jq . /dev/null
}

run_tests
