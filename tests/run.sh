#!/usr/bin/env bash
# run.sh: what every change must pass, in stages. Each stage's output goes to a log; the closing line counts every test that ran.
#
#   FULL=1   also what finds faults by length or rarity: all scenarios on the cluster, again with sanitized services, the gateway and
#            real servers with sanitizers, leaks, longer simulation and fuzzing, Keycloak
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
STAGE_LOGS=$PWD/build/logs/test
rm -rf "$STAGE_LOGS"
programs=(nats etcd kubernetes coredns kaniko metrics-server metallb kstatus otel)
counterparts=(moto axe helm clients validator)
packages=(chromium-driver python3-selenium python3-jsonschema)
STAGES=12
if [[ -n ${FULL:-} ]]; then
	programs+=(contour)
	counterparts+=(keycloak)
	packages+=(podman qemu-user-static)
	STAGES=20
fi
# shellcheck source=deploy/stage.sh
. deploy/stage.sh
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh # Go, which some tests need
make=(make --no-print-directory)
# shellcheck disable=SC2054 # a list of sanitizers has a comma
sanitized=(make --no-print-directory SAN=address,undefined)

stage "Debian packages" deploy/local/apt.sh "${packages[@]}"
stage_begin "Kubernetes and other programs" deploy/local/build.sh "${programs[@]}"
stage "build" "${make[@]}" -j2 all
stage "unit and golden tests" "${make[@]}" -j2 unit golden
stage "rules and linters" "${make[@]}" -j2 check-rules
stage "sanitizers: unit and golden tests" "${sanitized[@]}" -j2 unit golden
stage "simulation" "${make[@]}" -j2 sim SEEDS=1000
stage_join "Kubernetes and other programs"
stage_cluster
stage "cluster and operator" deploy/up.sh
# Scenarios wait for pods and builds most of the time: what needs no cluster runs beside them.
stage_begin "scenarios on the cluster" "${make[@]}" e2e
stage "programs that tests talk to" deploy/local/counterparts.sh "${counterparts[@]}"
stage "integration: real servers" "${make[@]}" -j2 integration
stage "conformance of the gateway" "${make[@]}" conformance
if [[ -n ${FULL:-} ]]; then
	stage "tokens of Keycloak" "${make[@]}" conformance CASES=keycloak
	stage "people of Keycloak at the portal" "${make[@]}" sign-in
	stage "sanitizers: conformance of the gateway" "${sanitized[@]}" -j2 conformance
	stage "sanitizers: integration, real servers" "${sanitized[@]}" -j2 integration
	stage "valgrind: no leak on SIGTERM" "${make[@]}" leaks
fi
stage_join "scenarios on the cluster"
if [[ -n ${FULL:-} ]]; then
	stage_begin "scenarios with sanitized services" tests/e2e/sanitized.sh
	stage "simulation: 10,000 more seeds" nice "${make[@]}" -j2 soak FROM=1001 SEEDS=10000
	stage "fuzzers, a minute each" nice "${make[@]}" -j2 fuzz TIME=60
	stage_join "scenarios with sanitized services"
fi

printf '  %-50s %5s\n' "in all" "$(minutes $((SECONDS - stages_started)))"

# The lines of cmocka and of our scripts, in every log of this run.
passed=$({ grep -hE '^\[ +OK \]|^ok - ' "$STAGE_LOGS"/*.log || true; } | wc -l)
failed=$({ grep -hE '^\[  FAILED  \] [a-z]|^not ok - ' "$STAGE_LOGS"/*.log || true; } | wc -l)
printf '\n%d passed, %d failed\n' "$passed" "$failed"
((failed == 0 && passed > 0))
