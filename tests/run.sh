#!/usr/bin/env bash
# run.sh: what every change must pass, in stages. Each stage's output goes to a log; the closing line counts every test that ran.
# A failed stage stops only the stages that need it. "run.sh --parts" lists the parts.
#
#   FULL=PART   instead, one part of the tests that find faults by length or rarity; tests/parts.txt defines the parts
#   FULL="A B"  several parts
#   FULL=1      what every change must pass, and then all parts
#   RESUME=1    in the parts, leaves out what has passed with the same sources
#   CI=true     a stage that this machine cannot run fails, instead of being skipped
#   TEST_JOBS=N how many test files and scenarios run at once, in all runs on this machine together
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
# shellcheck source=tests/parts.sh
. tests/parts.sh
mapfile -t all_parts < <(parts_list)
[[ ${1:-} != --parts ]] || exec printf '%s\n' "${all_parts[@]}"
case ${FULL:-} in
'') parts=() STAGES=11 ;;
1) parts=("${all_parts[@]}") ;;
*)
	read -ra parts <<<"$FULL"
	for part in "${parts[@]:-}"; do
		[[ " ${all_parts[*]} " == *" $part "* ]] || { echo "FULL has \"$part\": use 1, or some of: ${all_parts[*]}" >&2 && exit 2; }
	done
	mapfile -t parts < <(parts_list | grep -xF "${parts[@]/#/-e}") # some parts depend on the table's order
	;;
esac
[[ ${RESUME:-1} == 1 ]] || { echo "RESUME is \"$RESUME\": use 1, or leave it out" >&2 && exit 2; }

# The default tests do without the cluster where it cannot run. Most of the other parts need its privileges.
cluster_obstacle=
if preflight=$(deploy/local/preflight.sh cluster 2>&1); then
	[[ -z $preflight ]] || echo "$preflight"
elif [[ -z ${FULL:-} ]]; then
	cluster_obstacle=${preflight##*$'\n'} STAGES=9
else
	printf '%s\n' "$preflight" "Without FULL, 'make test' runs the tests that need no cluster. CI runs the parts wide and system for every pull request." >&2
	exit 1
fi
STAGE_LOGS=$PWD/build/logs/test
rm -rf "$STAGE_LOGS"
# shellcheck source=deploy/stage.sh
. deploy/stage.sh
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh # Go, which some tests need
# shellcheck source=tests/poll.sh
. tests/poll.sh # refuses a wrong PATIENCE_SCALE before any test does
# shellcheck source=tests/jobs.sh
. tests/jobs.sh
jobs_share
# shellcheck source=tests/results.sh
. tests/results.sh
export RESULT_SCOPE=''
[[ -z ${FULL:-} ]] || results_open "$CACHE/results"
set +e # a stage that needs another one follows it with && or "|| return"

export GNUMAKEFLAGS='--no-print-directory --keep-going'
cores=$(((TEST_JOBS + 2) / 3))
programs="Kubernetes and other programs"
cluster="cluster and operator"
declare -A statuses
current_part=

stage_ended() {
	local command=$3 wrapper
	statuses[$1]=$2
	for wrapper in resumable idle_run job_run; do command=${command#"$wrapper "}; done
	printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$2" "$(stage_log "$1")" "$command" "$current_part" >>"$STAGE_LOGS/stages"
	[[ $2 == 0 ]]
}

stage_skip() { printf '%s\tskipped\t%s\n' "$1" "$2" >>"$STAGE_LOGS/stages"; } # NAME REASON

has_begun() { [[ -n ${stage_command[$1]:-} ]]; }

# stage_wait NAME: waits for the stage if it runs. Succeeds if it has passed.
stage_wait() {
	[[ -z ${stage_pid[$1]:-} ]] || stage_join "$1"
	[[ ${statuses[$1]:-} == 0 ]]
}

programs_wait() { stage_wait "$programs"; }

cluster_reserve() { has_begun "$cluster" || stage_cluster; }

cluster_start() {
	local options=()
	[[ -n ${FULL:-} ]] || options=(--minimal)
	programs_wait || return
	has_begun "$cluster" || { stage_cluster && stage_begin "$cluster" job_run hack/up.sh "${options[@]}"; }
	stage_wait "$cluster"
}

servers_run() { # PART
	cluster_start && stage_begin "scenarios: $1" make e2e FULL="$1"
	stage "integration: $1" make -j"$STAGE_JOBS" integration PART="$1"
	stage_wait "scenarios: $1"
}

# Stages that compile the same files run one after the other.
every_change_run() {
	stage_begin "unit tests" make -j"$cores" unit
	programs_wait
	stage_begin "conformance of the gateway" make conformance PART=every-change
	stage_join "unit tests"
	stage "golden tests" make golden
	stage_begin "simulation" job_run make sim SEEDS=32
	if [[ -n $cluster_obstacle ]]; then
		stage_skip "$cluster" "$cluster_obstacle"
		stage_skip "scenarios" "$cluster_obstacle"
	else
		cluster_start && stage_begin "scenarios" make e2e FULL=
	fi
	stage_join "simulation"
	stage "histories of access" job_run make access
	programs_wait && stage "integration" make -j"$STAGE_JOBS" integration PART=every-change
	stage_wait "scenarios"
	stage_join "conformance of the gateway"
}

wide_run() {
	stage_begin "conformance: wide" make conformance PART=wide
	stage "simulation: wide" job_run make sim FROM=33 SEEDS=96
	stage_join "conformance: wide"
}

# The scenarios that are marked "# full (PART): why".
scenarios_run() { # PART
	cluster_start && stage "scenarios: $1" make e2e FULL="$1"
}

sanitized_scenarios_run() { cluster_start && stage "scenarios with sanitized services" tests/e2e/sanitized.sh; }

# resumable COMMAND...: runs the command of the stage $RESULT_SCOPE, unless RESUME=1 finds its result.
resumable() {
	local stored
	stored=$(result_path stage "$@")
	result_replay "$stored" || { "$@" && result_store "$stored" "$RESULT_SCOPE" "$(stage_log "$RESULT_SCOPE")"; }
}

# row_begin "NAME: COMMAND" [WRAPPER...]
row_begin() {
	local command=()
	eval "command=(${1#*: })"
	RESULT_SCOPE=${1%%: *} stage_begin "${1%%: *}" "${@:2}" "${command[@]}"
}

idle_rows_begin() { # PART
	local rows row
	mapfile -t rows < <(part_rows "$1" | sed -n 's/^idle //p')
	for row in "${rows[@]}"; do row_begin "$row" resumable idle_run; done
}

# Fails if the part could not run all of its stages.
part_run() { # PART
	local tools rows row kind text is_complete=true
	mapfile -t tools < <(parts_words tools "$1")
	((${#tools[@]} == 0)) || stage "tools: $1" deploy/local/counterparts.sh "${tools[@]}" || return
	programs_wait || return
	mapfile -t rows < <(part_rows "$1")
	for row in "${rows[@]}"; do
		read -r kind text <<<"$row"
		case $kind in
		programs | tools | packages | build) ;;
		run) RESULT_SCOPE=$1 "$text" "$1" || [[ ${statuses[$cluster]:-0} == 0 ]] || is_complete=false ;;
		prepare) row_begin "$text" && stage_join "${text%%: *}" || return ;;
		stage) row_begin "$text" resumable && stage_join "${text%%: *}" ;;
		idle) stage_join "${text%%: *}" ;;
		*) echo "tests/parts.txt: part $1 has the unknown row \"$kind\": see the top of that file" >&2 && exit 2 ;;
		esac
	done
	$is_complete
}

part_counts() { awk -F '\t' -v part="$1" '$5 == part' "$STAGE_LOGS/stages" | awk -f tests/summary.awk | tail -n 1; }

packages_install() {
	local packages=(--tests)
	[[ -z ${FULL:-} ]] || mapfile -t packages < <(echo skopeo && parts_words packages "${parts[@]}")
	stage "Debian packages" deploy/local/apt.sh "${packages[@]}"
}

# The cluster's programs are built here, too, so that no test has to share the cores with Go's compiler.
programs_begin() {
	local groups=(nats nats-cli etcd kubernetes)
	[[ -n $cluster_obstacle ]] || groups+=(coredns kaniko metallb)
	[[ -z ${FULL:-} ]] || mapfile -t groups < <(parts_words programs "${parts[@]}")
	stage_begin "$programs" deploy/local/build.sh "${groups[@]}"
}

parts_run() {
	local part targets remark
	packages_install || return
	programs_begin
	mapfile -t targets < <(parts_words build "${parts[@]}")
	stage "build" make -j"$cores" all test-libraries "${targets[@]}" || return
	for part in "${parts[@]}"; do idle_rows_begin "$part"; done
	[[ ${FULL:-1} != 1 ]] || every_change_run
	for current_part in "${parts[@]}"; do
		remark=
		part_run "$current_part" || remark='; some stages did not run'
		results_store_part "$current_part" "$(part_counts "$current_part")$remark"
	done
	programs_wait
}

parts_run
printf '  %-50s %5s\n' "in all" "$(minutes $((SECONDS - stages_started)))"
[[ -z ${FULL:-} ]] || results_table "${all_parts[@]}"
awk -f tests/summary.awk "$STAGE_LOGS/stages"
