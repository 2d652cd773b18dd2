#!/usr/bin/env bash
# test_stages.sh: deploy/stage.sh, by which make demo and make test run their parts.
# shellcheck disable=SC2016,SC2317 # the jobs expand their variables; tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/shell.sh
. "$(dirname "$0")/shell.sh"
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
	timeout 20 bash -c "$(declare -f job); job '$(printf %s "stage_begin quick true; $reuse" | sed "s/'/'\\\\''/g")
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

test_a_job_that_ends_early_stops_its_stages() {
	local group
	bash -euo pipefail -c '. deploy/stage.sh; stage_begin long sleep 60; echo "${stage_pid[long]}"; stage fails false' >"$TMP/out" 2>/dev/null || true
	group=$(head -n 1 "$TMP/out")
	for _ in {1..100}; do pgrep -g "$group" >/dev/null || return 0; sleep 0.05; done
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
