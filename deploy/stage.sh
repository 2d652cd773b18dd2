# shellcheck shell=bash
# Stages of a longer job. Each prints what it does, how long it took and, when it fails, where its log is. Sourced.
#
#   stage NAME COMMAND...         runs the command; its output goes to a log
#   stage_begin NAME COMMAND...   starts it beside others
#   stage_join NAME               waits for it; a failure ends the job, unless it defines another stage_ended
#   stage_cluster                 from here on no other job uses the local cluster: it waits, or they do
#
# A command that prints lines "progress: DONE TOTAL UNIT SINCE" (SINCE in seconds of the epoch) has its remaining time estimated.
# Set STAGE_LOGS (a folder) first. STAGES (how many there will be) shows "[3/9]" before each name; every STAGE_INTERVAL seconds
# (default 30) a stage that is waited for shows how far it is. The file "times" in STAGE_LOGS keeps the duration of each stage.
if ((BASH_VERSINFO[0] < 5)); then
	echo "This command needs bash 5, but found $BASH_VERSION. On macOS, follow docs/quickstart.md instead." >&2
	exit 1
fi
STAGE_LOGS=${STAGE_LOGS:?set before sourcing}
mkdir -p "$STAGE_LOGS"
rm -f "$STAGE_LOGS/times"
# shellcheck disable=SC2034 # read by the scripts that source this file
stages_started=$SECONDS stages_done=0
declare -A stage_command stage_pid stage_since stage_status

# A job that ends early stops the stages that still run.
stages_stop() {
	local pid
	for pid in "${stage_pid[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
}
trap stages_stop EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# File descriptor 6 holds the lock until the job has ended; daemons do not get it (unit_start).
stage_cluster() {
	mkdir -p /run/lock
	exec 6>"${CLUSTER_LOCK:-/run/lock/apim-cluster}"
	flock -n 6 || {
		echo "      … waiting: another make demo or make test uses the cluster"
		flock 6
	}
}

stage_log() { echo "$STAGE_LOGS/${1// /-}.log"; }

# The exit status comes through a pipe that only the stage holds open. Bash's own record of an ended background job is lost once
# its process id is used again, and "kill -0" takes the next process with that id for the stage.
stage_begin() {
	local name=$1 log pipe write read
	log=$(stage_log "$name")
	shift
	stage_command[$name]=$(printf '%q ' "$@")
	pipe=$(mktemp -u -p "$STAGE_LOGS" .status.XXXXXX)
	mkfifo "$pipe"
	# shellcheck disable=SC2094 # both ends of one pipe
	exec {write}<>"$pipe" {read}<"$pipe"
	rm "$pipe"
	stage_since[$name]=$SECONDS
	set -m # a process group of its own
	{
		trap 'echo "$? $SECONDS" >&7' EXIT
		"$@" >"$log" 2>&1 </dev/null 7>&-
	} 7>&"$write" {write}>&- {read}<&- &
	set +m
	stage_pid[$name]=$! stage_status[$name]=$read
	exec {write}>&-
}

minutes() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

# stage_report NAME: time used, the part that is done and an estimate of the rest, if the command reports progress.
stage_report() {
	local name=$1 took=$((SECONDS - stage_since[$1])) at total unit since
	read -r at total unit since < <(tac "$(stage_log "$name")" | sed -n 's/^progress: //p;T;q') || true
	if [[ -z ${at:-} || $at == 0 ]]; then
		printf '      … %s: %s, %s\n' "$name" "$(minutes "$took")" "$(tail -n 1 "$(stage_log "$name")" | cut -c1-100)"
		return
	fi
	printf '      … %s: %s, %d of %d %s, about %s left\n' "$name" "$(minutes "$took")" "$at" "$total" "$unit" \
		"$(minutes $(((EPOCHSECONDS - since) * (total - at) / at)))"
}

stage_join() {
	local name=$1 fd=${stage_status[$1]} part line='' status ended code reported=$SECONDS
	while :; do
		code=0
		IFS= read -r -t 1 -u "$fd" part || code=$?
		line+=$part             # a timeout may come in the middle of the line
		((code > 128)) || break # not a timeout: a status, or the end of a stage that was killed
		((SECONDS - reported < ${STAGE_INTERVAL:-30})) || { reported=$SECONDS && stage_report "$name"; }
	done
	exec {fd}<&-
	read -r status ended <<<"$line"
	unset "stage_pid[$name]"
	stages_done=$((stages_done + 1))
	stage_end "$name" "${status:-killed}" $((${ended:-$SECONDS} - stage_since[$name]))
	stage_ended "$name" "${status:-killed}" "${stage_command[$name]% }"
}

# stage_ended NAME STATUS COMMAND: stage_join returns its status.
stage_ended() { [[ $2 == 0 ]] || exit 1; }

# stage_failures LOG: the first three failed tests, each with its assertion, in at most 24 lines. CI shows only the end of a job.
# cmocka and hack/check.sh print the reason before the result; scripts indent it below. Of a long reason, both ends are kept.
stage_failures() {
	awk '
		/^\[  FAILED  \] [a-z]|^not ok - / {
			name = /^not ok/ ? $0 : $4
			below = 0
			if (!(name in seen)) {
				seen[name]
				title[++n] = $0
				if (/^\[|: exit status [0-9]+$| ended with status [0-9]+$/)
					for (i = /^\[/ && before[1] ~ /^\[ RUN / ? 2 : 1; i <= held; i++) reason[n, ++size[n]] = before[i]
				else
					below = 1
			}
			held = 0
			next
		}
		below && /^[ \t]/ { reason[n, ++size[n]] = $0; next }
		{ below = 0 }
		/^\[ RUN / { held = 0 }
		/^\[ +OK \]|^ok - / { held = 0; next }
		{ before[++held] = $0 }
		END {
			if (n > 3) n = 3
			for (f = 1; f <= n; f++) {
				room = int(24 / n) - 1
				print substr(title[f], 1, 500)
				for (i = 1; i <= size[f]; i++)
					if (i <= int(room / 3) || size[f] - i < room - int(room / 3)) print substr(reason[f, i], 1, 300)
			}
		}' "$1"
}

stage_end() { # NAME STATUS SECONDS
	local name=$1 status=$2 took=$3 count=
	[[ -z ${STAGES:-} ]] || count="[$stages_done/$STAGES] "
	if [[ $status == 0 ]]; then
		printf '  %-50s %5s\n' "$count$name" "$(minutes "$took")" | tee -a "$STAGE_LOGS/times"
		return 0
	fi
	printf '  %-50s failed after %s (exit status %s)\n' "$count$name" "$(minutes "$took")" "$status" >&2
	tail -n 25 "$(stage_log "$name")" >&2
	stage_failures "$(stage_log "$name")" >&2
	echo "log: $(stage_log "$name")" >&2
}

stage() {
	stage_begin "$@"
	stage_join "$1"
}
