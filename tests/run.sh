#!/usr/bin/env bash
# run.sh: what every change must pass, in stages. Each stage's output goes to a log; the closing line counts every test that ran.
#
#   FULL=PART   instead, one part of the tests that find faults by length or rarity; HACKING.md lists the parts
#   FULL=1      what every change must pass, and then all parts
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
all_parts=(features outages upgrade helm faults registries exposure gateways manual portal keycloak mcp frameworks applications flux keda envoy-gateway cert-manager cgroup2 release images debian13 container sanitizers sanitized-services soak fuzz)
case ${FULL:-} in
'') parts=(every-change) STAGES=10 ;;
1) parts=(every-change "${all_parts[@]}") ;;
*)
	parts=("$FULL")
	[[ " ${all_parts[*]} " == *" $FULL "* ]] || { echo "FULL is \"$FULL\": use 1, or one of: ${all_parts[*]}" >&2 && exit 2; }
	;;
esac

deploy/local/preflight.sh cluster
STAGE_LOGS=$PWD/build/logs/test
rm -rf "$STAGE_LOGS"
# shellcheck source=deploy/stage.sh
. deploy/stage.sh
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh # Go, which some tests need
make=(make --no-print-directory)
# shellcheck disable=SC2054 # a list of sanitizers has a comma
sanitized=(make --no-print-directory SAN=address,undefined)
programs="Kubernetes and other programs"
counterparts="programs that tests talk to"

programs_wait() { [[ -z ${stage_pid[$programs]:-} ]] || stage_join "$programs"; }

counterparts_begin() {
	[[ -n ${stage_pid[$counterparts]:-} ]] ||
		stage_begin "$counterparts" deploy/local/counterparts.sh moto axe markdown-it helm opa clients validator
}

cluster_start() {
	[[ -z ${has_cluster:-} ]] || return 0
	has_cluster=1
	programs_wait
	stage_cluster
	stage "cluster and operator" deploy/up.sh
}

# Scenarios often wait for pods and builds, so the integration tests run beside them.
servers_run() { # PART
	counterparts_begin
	cluster_start
	stage_begin "scenarios: $1" "${make[@]}" e2e FULL="${1#every-change}"
	stage_join "$counterparts"
	stage "integration: $1" "${make[@]}" -j3 integration PART="$1"
	stage_join "scenarios: $1"
}

# Downloads and the conformance suite often wait, so other stages run beside them.
every_change_run() {
	counterparts_begin
	stage_begin "unit and golden tests" "${make[@]}" -j2 unit golden
	programs_wait
	stage_begin "conformance of the gateway" "${make[@]}" conformance
	stage_join "unit and golden tests"
	stage_begin "simulation" "${make[@]}" sim SEEDS=128
	cluster_start
	stage_join "simulation"
	servers_run every-change
	stage_join "conformance of the gateway"
}

# The scenarios that are marked "# full (PART): why".
scenarios_run() { # PART
	cluster_start
	stage "Helm" deploy/local/counterparts.sh helm
	stage "scenarios: $1" "${make[@]}" e2e FULL="$1"
}

part_run() {
	case $1 in
	every-change) every_change_run ;;
	features | outages) servers_run "$1" ;;
	helm)
		stage "podman and qemu" deploy/local/apt.sh podman qemu-user-static
		scenarios_run helm
		;;
	exposure)
		programs_wait
		stage "Contour" deploy/local/build.sh contour
		scenarios_run exposure
		;;
	portal)
		programs_wait
		stage "the portal in a browser" "${make[@]}" portal-browser
		;;
	keycloak)
		stage "Keycloak and MCP clients" deploy/local/counterparts.sh keycloak mcp
		scenarios_run keycloak
		stage "tokens of Keycloak" "${make[@]}" conformance CASES=keycloak
		stage "people of Keycloak at the portal" "${make[@]}" sign-in
		;;
	mcp)
		stage "MCP clients" deploy/local/counterparts.sh mcp
		stage "official MCP clients and conformance" "${make[@]}" conformance CASES='mcp official'
		;;
	frameworks)
		stage "Express, FastAPI and Go" deploy/local/counterparts.sh frameworks mux
		stage "spellings of requests" "${make[@]}" conformance CASES=frameworks
		;;
	applications)
		stage "Gitea, Prefect and Alertmanager" deploy/local/counterparts.sh applications
		stage "their clients, with learned overlays" "${make[@]}" conformance CASES='real applications'
		;;
	flux | keda | envoy-gateway | cert-manager)
		stage "$1, from its sources" deploy/local/counterparts.sh "$1"
		scenarios_run "$1"
		;;
	release)
		programs_wait
		stage "cosign, syft and actionlint" deploy/local/counterparts.sh cosign syft actionlint
		stage "the packages" "${make[@]}" dist
		stage "checksums, signatures and components" tests/release/packages.sh
		stage "a second build" tests/release/reproducible.sh
		;;
	images)
		programs_wait
		stage "qemu" deploy/local/apt.sh qemu-user-static
		stage "OPA" deploy/local/counterparts.sh opa
		stage "the packages" "${make[@]}" dist
		stage "the images for amd64 and arm64" tests/release/images.sh
		stage "conformance of the shipped gateway" tests/release/conformance.sh
		stage "unit and golden tests for arm64" tests/release/unit-arm64.sh
		;;
	debian13) stage "make try and unit tests on Debian 13" tests/release/debian13.sh ;;
	container) stage "make in a container" tests/release/container.sh ;;
	sanitizers)
		programs_wait
		stage "sanitizers: conformance of the gateway" "${sanitized[@]}" -j2 conformance
		stage "sanitizers: integration, real servers" "${sanitized[@]}" -j2 integration
		stage "valgrind: no leak on SIGTERM" "${make[@]}" leaks
		;;
	sanitized-services)
		cluster_start
		stage "sanitizers: build" "${sanitized[@]}" -j2 all
		stage "scenarios with sanitized services" tests/e2e/sanitized.sh
		;;
	soak)
		stage "simulation: 11,000 seeds" "${make[@]}" -j2 soak SEEDS=11000
		stage "100 edits with open streams" "${make[@]}" conformance CASES=many_edits
		stage "1,500 changes of schemas" env SCHEMA_SEEDS=1500 "${make[@]}" integration T=toolkit/test_diff
		;;
	fuzz) stage "fuzzers, a minute each" "${make[@]}" -j2 fuzz TIME=60 ;;
	*) scenarios_run "$1" ;;
	esac
}

stage "Debian packages" deploy/local/apt.sh chromium-driver python3-selenium python3-jsonschema skopeo
stage_begin "$programs" deploy/local/build.sh nats nats-cli etcd kubernetes coredns kaniko metrics-server metallb kstatus otel
stage "build" "${make[@]}" -j2 all
for part in "${parts[@]}"; do part_run "$part"; done
programs_wait
printf '  %-50s %5s\n' "in all" "$(minutes $((SECONDS - stages_started)))"

# The lines of cmocka and of our scripts, in every log of this run.
passed=$({ grep -hE '^\[ +OK \]|^ok - ' "$STAGE_LOGS"/*.log || true; } | wc -l)
failed=$({ grep -hE '^\[  FAILED  \] [a-z]|^not ok - ' "$STAGE_LOGS"/*.log || true; } | wc -l)
printf '\n%d passed, %d failed\n' "$passed" "$failed"
((failed == 0 && passed > 0))
