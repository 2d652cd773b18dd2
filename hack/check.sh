#!/usr/bin/env bash
# check.sh LOG COMMAND...: runs one check of `make check`, whose output becomes LOG, followed by its duration.
#
# A check that fails stops neither make nor other checks: its output is shown, and the time of LOG is 0, so that the check
# runs again the next time. count.awk reads all logs and fails.
set -uo pipefail
log=$1
shift
name=${log#*/*/}
name=${name%.log}
if [[ -n ${JOB_SLOTS:-} ]]; then
	echo "  RUN  $name" # make test shows a stage's last line as its progress
	# shellcheck source=tests/jobs.sh
	. tests/jobs.sh && job_run "$0" "$log" "$@"
	exit
fi
result='^(\[ +OK \]|\[  FAILED  \]|ok - |not ok - )'

mkdir -p "${log%/*}"
stored=
if [[ -n ${RESULT_SCOPE:-} ]]; then
	# shellcheck source=tests/results.sh
	. tests/results.sh
	stored=$(result_path "$name" "$@")
	result_replay "$stored" >"$log.new" && exec mv "$log.new" "$log"
	unset RESULT_SCOPE
fi
start=$(date +%s.%N)
TIMEFORMAT="# $name: %0Rs, CPU %1U+%1Ss"
{ time "$@"; } >"$log.new" 2>&1
status=$?
if ((status == 0)); then
	grep -qE "$result" "$log.new" || echo "ok - $name" >>"$log.new"
	[[ -z $stored ]] || result_store "$stored" "$name" "$log.new"
	touch -d "@$start" "$log.new" # what was edited meanwhile is checked again
	exec mv "$log.new" "$log"
fi
# A program that a signal ended has not named the test that it was in.
((status < 128)) && grep -qE '^(\[  FAILED  \]|not ok - )' "$log.new" || echo "not ok - $name: exit status $status" >>"$log.new"
grep -avE '^(\[ +OK \]|ok - )' "$log.new" # count.awk prints these
touch -d @0 "$log.new"
mv "$log.new" "$log"
