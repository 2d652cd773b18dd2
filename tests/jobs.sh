# shellcheck shell=bash
# One budget of jobs for all stages of a run. A job is a test file or a scenario. Sourced.
#
# Tests wait for more than half of their time, so a core has three jobs. A stage starts at most two thirds of them.
# As in make's jobserver, a job takes a byte from the pipe $JOB_TOKENS and returns it. tests/conformance/conftest.py does the same.
: "${TEST_JOBS:=$(($(nproc) < 6 ? 3 * $(nproc) : 18))}"
[[ $TEST_JOBS =~ ^[1-9][0-9]{0,2}$ ]] || { echo "TEST_JOBS is \"$TEST_JOBS\": use a number from 1 to 999" >&2 && exit 2; }
# shellcheck disable=SC2034 # read by the scripts that source this file
STAGE_JOBS=$(((2 * TEST_JOBS + 2) / 3))

# jobs_share PIPE: from here on, this shell and its children share the budget.
jobs_share() {
	local tokens
	export TEST_JOBS JOB_TOKENS=$1
	mkfifo "$JOB_TOKENS" && exec {tokens}<>"$JOB_TOKENS" && printf "%${TEST_JOBS}s" '' >&"$tokens"
}

# job_run COMMAND...: waits for a token, if there is a budget. The command's children belong to its job.
job_run() {
	local job_tokens=${JOB_TOKENS:-} job_status=0
	[[ -z $job_tokens ]] || read -r -N 1 <"$job_tokens" || return
	JOB_TOKENS='' "$@" || job_status=$?
	[[ -z $job_tokens ]] || printf ' ' 1<>"$job_tokens"
	return "$job_status"
}
