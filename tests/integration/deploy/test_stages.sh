#!/usr/bin/env bash
# test_stages.sh: deploy/stage.sh, by which make demo and make test run their parts.
# full (system): it needs root
# shellcheck disable=SC2016,SC2317 # the jobs expand their variables; tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
export STAGE_LOGS=$TMP/logs

# job SCRIPT: runs the script as a job with stages, in a process id namespace of its own, where ids can be chosen.
job() {
	unshare --pid --fork --mount-proc --kill-child bash -euo pipefail -c ". deploy/stage.sh; $1" 2>&1
}

# After this, the id of the ended stage "quick" belongs to other processes, as after a long build. Bash forgets its status then.
reuse='id=${stage_pid[quick]}
	while [[ -d /proc/$id ]]; do sleep 0.01; done
	for _ in 1 2 3; do
		echo $((id - 1)) >/proc/sys/kernel/ns_last_pid
		sleep 0.01 &
		[[ $! == "$id" ]] && found=yes
		wait $!
	done
	[[ ${found:-} == yes ]] || { echo "the process id was not used again"; exit 9; }'

test_a_status_outlives_its_process_id() {
	job "stage_begin quick true; $reuse; stage_join quick; echo joined" | grep >/dev/null -x joined
	job "stage_begin quick bash -c 'exit 7'; $reuse; stage_join quick; echo joined" >"$TMP/out" || true
	fails grep -qx joined "$TMP/out"
	grep -q 'exit status 7' "$TMP/out"
}

test_a_process_that_has_the_id_of_an_ended_stage_is_not_waited_for() {
	timeout 50 bash -c "$(declare -f job); job '$(printf %s "stage_begin quick true; $reuse" | sed "s/'/'\\\\''/g")
		echo \$((id - 1)) >/proc/sys/kernel/ns_last_pid; sleep 60 & stage_join quick; echo joined; kill %sleep'" | grep >/dev/null -x joined
}

test_a_status_may_arrive_in_parts() {
	job 'stage_begin slow true
		exec {parts}< <(printf "0 "; sleep 1.5; echo 1)
		stage_status[slow]=$parts
		stage_join slow; echo joined' | grep >/dev/null -x joined
}

test_a_stage_that_is_killed_has_failed() {
	job 'stage_begin long sleep 60; kill -KILL -- -${stage_pid[long]}; stage_join long; echo joined' >"$TMP/out" || true
	fails grep -qx joined "$TMP/out"
	grep -q 'exit status killed' "$TMP/out"
}

test_a_function_that_fails_half_way_has_failed() {
	job 'half() { false; echo went on; }; stage half half; echo joined' >"$TMP/out" || true
	fails grep -q 'joined\|went on' "$TMP/out"
}

# ending COMMAND…: the last 25 lines of a job whose stage runs the command, prints many results and fails.
ending() {
	{ job "noisy() { $* || true; seq -f 'ok - %g' 50; false; }; stage noisy noisy" || true; } | tail -n 25
}

test_a_failed_stage_ends_with_the_assertions_of_cmocka() {
	printf '%s\n' '[ RUN      ] sums' '[  ERROR   ] --- 0x8 != 0x4' '[   LINE   ] --- test_a.c:368: error: Failure!' '[  FAILED  ] sums' \
		'[  FAILED  ] 1 test(s), listed below:' '[  FAILED  ] sums' '[  FAILED  ] sums (a.log)' \
		'[ RUN      ] leaks' 'heap-use-after-free' 'not ok - test_b.c: exit status 134' 'not ok - test_b.c: exit status 134' >"$TMP/said"
	same "[  FAILED  ] sums
[  ERROR   ] --- 0x8 != 0x4
[   LINE   ] --- test_a.c:368: error: Failure!
not ok - test_b.c: exit status 134
[ RUN      ] leaks
heap-use-after-free
log: $STAGE_LOGS/noisy.log" "$(ending cat "$TMP/said" | tail -n 7)"
}

test_a_failed_stage_ends_with_the_failed_commands_of_a_script() {
	cat >"$TMP/script.sh" <<-'END'
		APISERVER=none
		. tests/integration/support/shell.sh
		test_silent() { seq 100; ((1 > 2)); }
		test_unequal() { seq 100; same apple pear; }
		test_verbose() { seq 100; grep -q . /dev/null; }
		run_tests
	END
	PART='' ending bash "$TMP/script.sh" >"$TMP/out"
	grep -F 'script.sh:3: ((1 > 2))' "$TMP/out"
	grep -F 'script.sh:4' "$TMP/out"
	grep -x ' *+pear' "$TMP/out"
	grep -F 'script.sh:5: grep -q . /dev/null' "$TMP/out"
	same 'silent unequal verbose' "$(sed -n 's/^not ok - //p' "$TMP/out" | xargs)"
}

test_a_job_that_ends_early_stops_its_stages() {
	local group
	bash -euo pipefail -c '. deploy/stage.sh; stage_begin long sleep 60; echo "${stage_pid[long]}"; stage fails false' >"$TMP/out" 2>/dev/null || true
	group=$(head -n 1 "$TMP/out")
	for _ in {1..600}; do pgrep -g "$group" >/dev/null || return 0; sleep 0.05; done
	echo "still running: $(pgrep -ag "$group")"
	return 1
}

test_jobs_that_use_the_cluster_take_turns() {
	export CLUSTER_LOCK=$TMP/cluster
	said() { until grep -q "$1" "$TMP/turns"; do sleep 0.02; done; }
	mkfifo "$TMP/go"
	: >"$TMP/turns"
	bash -c '. deploy/stage.sh; stage_cluster; echo begun; read -r <"$0"; echo ended' "$TMP/go" >>"$TMP/turns" &
	said begun
	bash -c '. deploy/stage.sh; stage_cluster; echo next' >>"$TMP/turns" &
	said waiting
	echo >"$TMP/go"
	wait
	same 'begun waiting ended next' "$(grep -oE 'begun|waiting|ended|next' "$TMP/turns" | xargs)"
}

# state FOLDER: where a clone has the cluster's state while a cluster with that folder is up.
state() {
	unshare --mount bash -euo pipefail -c 'mount -t tmpfs none /run && mkdir /run/apim-local && echo "$0" >/run/apim-local/owner
		. deploy/local/env.sh; echo "$STATE"' "$1"
}

test_a_clone_uses_the_cluster_that_is_up() {
	mkdir -p "$TMP/other clone"
	same "$TMP/other clone" "$(state "$TMP/other clone")"
	same "$TREE/build/local" "$(state "$TMP/deleted")"
}

run_tests
