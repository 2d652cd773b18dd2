#!/usr/bin/env bash
# run.sh: what every change must pass, in stages. Each stage's output goes to a log; the closing line counts every test that ran.
# A failed stage stops only the stages that need it. "run.sh --parts" lists the parts.
#
#   FULL=PART   instead, one part of the tests that find faults by length or rarity; HACKING.md lists the parts
#   FULL=1      what every change must pass, and then all parts
#   CI=true     a stage that this machine cannot run fails, instead of being skipped
#   TEST_JOBS=N how many test files and scenarios run at once, in all stages together
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
all_parts=(wide features outages upgrade helm faults registries exposure gateways fleet follow manual portal keycloak mcp frameworks transparency applications flux keda envoy-gateway cert-manager cgroup2 versions release images debian13 container sanitizers sanitized-services quickstart soak fuzz)
[[ ${1:-} != --parts ]] || exec printf '%s\n' "${all_parts[@]}"
case ${FULL:-} in
'') parts=(every-change) STAGES=10 ;;
1) parts=(every-change "${all_parts[@]}") ;;
*)
	parts=("$FULL")
	[[ " ${all_parts[*]} " == *" $FULL "* ]] || { echo "FULL is \"$FULL\": use 1, or one of: ${all_parts[*]}" >&2 && exit 2; }
	;;
esac

# The default tests do without the cluster where it cannot run. Most of the other parts need its privileges.
cluster_obstacle=
if preflight=$(deploy/local/preflight.sh cluster 2>&1); then
	[[ -z $preflight ]] || echo "$preflight"
elif [[ -z ${FULL:-} ]]; then
	cluster_obstacle=${preflight##*$'\n'} STAGES=8
else
	printf '%s\n' "$preflight" "Without FULL, 'make test' runs the tests that need no cluster. CI runs the part wide for every pull request." >&2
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
jobs_share "$STAGE_LOGS/.jobs"
set +e # a stage that needs another one follows it with && or "|| return"

export GNUMAKEFLAGS='--no-print-directory --keep-going'
cores=$(((TEST_JOBS + 2) / 3))
# shellcheck disable=SC2054 # a list of sanitizers has a comma
sanitized=(make SAN=address,undefined)
programs="Kubernetes and other programs"
counterparts="programs that tests talk to"
cluster="cluster and operator"
declare -A statuses

stage_ended() {
	statuses[$1]=$2
	printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$(stage_log "$1")" "${3#job_run }" >>"$STAGE_LOGS/stages"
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

counterparts_begin() {
	has_begun "$counterparts" ||
		stage_begin "$counterparts" deploy/local/counterparts.sh moto axe markdown-it helm opa clients validator
}

cluster_start() {
	local options=()
	[[ -n ${FULL:-} ]] || options=(--minimal)
	programs_wait || return
	has_begun "$cluster" || { stage_cluster && stage_begin "$cluster" job_run hack/up.sh "${options[@]}"; }
	stage_wait "$cluster"
}

servers_run() { # PART
	counterparts_begin
	cluster_start && stage_begin "scenarios: $1" make e2e FULL="$1"
	stage_wait "$counterparts"
	programs_wait && stage "integration: $1" make -j"$STAGE_JOBS" integration PART="$1"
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
	programs_wait && stage "integration" make -j"$STAGE_JOBS" integration PART=every-change
	stage_wait "scenarios"
	stage_join "conformance of the gateway"
}

wide_run() {
	counterparts_begin
	programs_wait || return
	stage_begin "conformance: wide" make conformance PART=wide
	stage "simulation: wide" job_run make sim FROM=33 SEEDS=96
	servers_run wide
	stage_join "conformance: wide"
}

# The scenarios that are marked "# full (PART): why".
scenarios_run() { # PART
	cluster_start && stage "Helm" deploy/local/counterparts.sh helm && stage "scenarios: $1" make e2e FULL="$1"
}

part_run() {
	case $1 in
	every-change) every_change_run ;;
	wide) wide_run ;;
	features | outages) servers_run "$1" ;;
	helm)
		stage "podman and qemu" deploy/local/apt.sh podman qemu-user-static || return
		scenarios_run helm
		;;
	exposure)
		programs_wait || return
		stage "Contour" deploy/local/build.sh contour || return
		scenarios_run exposure
		;;
	manual)
		stage "the site's search in a browser" make docs-search
		scenarios_run manual
		;;
	portal)
		programs_wait || return
		stage "the portal in a browser" make portal-browser
		;;
	keycloak)
		stage "Keycloak and MCP clients" deploy/local/counterparts.sh keycloak mcp || return
		scenarios_run keycloak
		stage "tokens of Keycloak" make conformance CASES=keycloak
		stage "people of Keycloak at the portal" make sign-in
		;;
	mcp)
		stage "MCP clients" deploy/local/counterparts.sh mcp || return
		stage "official MCP clients and conformance" make conformance CASES='mcp official'
		;;
	frameworks)
		stage "Express, FastAPI and Go" deploy/local/counterparts.sh frameworks mux || return
		stage "spellings of requests" make conformance CASES=frameworks
		;;
	transparency)
		stage "the whole table of calls" make conformance CASES='whole table'
		stage "the packages of Debian 13" deploy/dist/debian.sh amd64 || return
		stage "the gateway as it is shipped" deploy/dist/compile.sh amd64 gateway || return
		stage "the whole table on the shipped nginx" tests/packaging/conformance.sh 'whole table'
		;;
	applications)
		stage "Gitea, Prefect and Alertmanager" deploy/local/counterparts.sh applications || return
		stage "their clients, with learned overlays" make conformance CASES='real applications'
		;;
	flux | keda | envoy-gateway | cert-manager)
		stage "$1, from its sources" deploy/local/counterparts.sh "$1" || return
		scenarios_run "$1"
		;;
	release)
		programs_wait || return
		stage "cosign, syft and actionlint" deploy/local/counterparts.sh cosign syft actionlint || return
		stage "the packages" make dist || return
		stage "checksums, signatures and components" tests/packaging/packages.sh
		stage "a second build" tests/packaging/reproducible.sh
		;;
	images)
		programs_wait || return
		stage "qemu" deploy/local/apt.sh qemu-user-static || return
		stage "OPA" deploy/local/counterparts.sh opa || return
		stage "the packages" make dist || return
		stage "the images for amd64 and arm64" tests/packaging/images.sh
		stage "conformance of the shipped gateway" tests/packaging/conformance.sh
		stage "unit and golden tests for arm64" tests/packaging/unit-arm64.sh
		;;
	versions) programs_wait && stage "the oldest and the newest API server" make versions ;;
	debian13) stage "make try and unit tests on Debian 13" tests/packaging/debian13.sh ;;
	container) stage "make in a container" tests/packaging/container.sh ;;
	sanitizers)
		programs_wait || return
		stage "sanitizers: conformance of the gateway" "${sanitized[@]}" -j"$cores" conformance
		stage "sanitizers: integration, real servers" "${sanitized[@]}" -j"$cores" integration
		stage "valgrind: no leak on SIGTERM" make leaks
		;;
	sanitized-services)
		cluster_start || return
		stage "sanitizers: build" "${sanitized[@]}" -j"$cores" all || return
		stage "scenarios with sanitized services" tests/e2e/sanitized.sh
		;;
	quickstart) # It replaces the cluster, so it comes after all other parts that use one.
		programs_wait || return
		stage "Helm and kube-router" deploy/local/counterparts.sh helm kube-router || return
		stage "the packages, from the Dockerfile" tests/packaging/dockerfile.sh build/quickstart || return
		has_begun "$cluster" || stage_cluster
		stage "quickstart.sh on a bare cluster" tests/e2e/quickstart/scenario.sh build/quickstart
		;;
	soak)
		stage "simulation: 11,000 seeds" make -j"$cores" soak SEEDS=11000
		stage "100 edits with open streams" make conformance CASES=many_edits
		stage "1,500 changes of schemas" make SCHEMA_SEEDS=1500 integration T=toolkit/test_diff
		;;
	fuzz) stage "fuzzers, a minute each" make -j"$cores" fuzz TIME=60 ;;
	*) scenarios_run "$1" ;;
	esac
}

# runs_any PART...: succeeds if this run has one of these parts.
runs_any() {
	local part
	for part in "$@"; do [[ " ${parts[*]} " != *" $part "* ]] || return 0; done
	return 1
}

packages_install() {
	local browser=()
	if [[ -z ${FULL:-} ]]; then
		stage "Debian packages" deploy/local/apt.sh --tests
		return
	fi
	! runs_any wide features manual portal sanitizers sanitized-services || browser=(chromium-driver python3-selenium)
	stage "Debian packages" deploy/local/apt.sh skopeo "${browser[@]}"
}

# The cluster's programs are built here, too, so that no test has to share the cores with Go's compiler.
programs_begin() {
	local groups=(nats nats-cli etcd kubernetes)
	case ${FULL:-} in
	'') [[ -n $cluster_obstacle ]] || groups+=(coredns kaniko metallb) ;;
	mcp | frameworks | transparency | applications | debian13 | container | fuzz) groups=(nats) ;;
	portal | versions | soak) ;;
	quickstart) groups=(etcd kubernetes coredns) ;;
	*) groups+=(coredns kaniko metallb metrics-server) ;;
	esac
	! runs_any wide sanitizers || groups+=(kstatus)
	! runs_any wide gateways images sanitizers || groups+=(otel)
	stage_begin "$programs" deploy/local/build.sh "${groups[@]}"
}

parts_run() {
	local part
	packages_install || return
	programs_begin
	stage "build" make -j"$cores" all || return
	for part in "${parts[@]}"; do part_run "$part"; done
	programs_wait
}

parts_run
printf '  %-50s %5s\n' "in all" "$(minutes $((SECONDS - stages_started)))"
awk -f tests/summary.awk "$STAGE_LOGS/stages"
