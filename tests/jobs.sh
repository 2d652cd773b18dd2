# shellcheck shell=bash
# One budget of jobs for all runs on this machine. A job is a test file or a scenario. Sourced.
#
# Tests wait for more than half of their time, so a core has three jobs. A stage starts at most two thirds of them.
# A job holds the lock of a slot, which the kernel releases even if its run is killed.
: "${TEST_JOBS:=$(($(nproc) < 6 ? 3 * $(nproc) : 18))}"
[[ $TEST_JOBS =~ ^[1-9][0-9]{0,2}$ ]] || { echo "TEST_JOBS is \"$TEST_JOBS\": use a number from 1 to 999" >&2 && exit 2; }
# shellcheck disable=SC2034 # read by the scripts that source this file
STAGE_JOBS=$(((2 * TEST_JOBS + 2) / 3))

# From here on, this shell and its children share the budget. The slots are folders, because every user can lock those.
jobs_share() {
	local slot
	export TEST_JOBS JOB_SLOTS=${CLUSTER_LOCK:-/run/lock/apim-cluster}.job
	for slot in queue $(seq "$TEST_JOBS"); do (umask 022 && mkdir -p "$JOB_SLOTS-$slot"); done
}

# Locks a free slot as the file descriptor $job_slot. Only the first job of the queue polls.
job_slot_take() {
	local slot
	flock 0 || return
	while :; do
		for ((slot = 1; slot <= TEST_JOBS; slot++)); do
			exec {job_slot}<"$JOB_SLOTS-$slot" || return
			flock -n "$job_slot" && return
			exec {job_slot}<&-
		done
		sleep 0.3
	done
} <"$JOB_SLOTS-queue"

# job_run COMMAND...: waits for a slot, if there is a budget. The command's children belong to its job.
job_run() {
	local job_slot job_status=0
	if [[ -z ${JOB_SLOTS:-} ]]; then
		"$@" || return
		return
	fi
	job_slot_take || return
	JOB_SLOTS='' "$@" {job_slot}<&- || job_status=$?
	exec {job_slot}<&-
	return "$job_status"
}

# idle_run COMMAND...: runs work without deadlines. It needs no slot, because it gets only the CPU time that jobs leave.
idle_run() { JOB_SLOTS='' chrt --idle 0 "$@"; }
