#!/usr/bin/env bash
# run.sh GATEWAYS [COUNTERS [SECONDS [LIMIT_MIB]]]: the shipped bus under that many imitated gateways, three in two namespaces.
# Prints the figures for docs/how-to/scale-the-operator.md. LIMIT_MIB sets GOMEMLIMIT, by default to the gateways' half of the shipped limit.
set -euo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/bus_pod.sh
. tests/integration/support/bus_pod.sh
gateways=${1:?how many gateways}
namespaces=$((gateways * 2 / 3))
# shellcheck disable=SC2046 # a list of flags
cc -std=c17 -D_GNU_SOURCE -O2 -I. bench/bus/gateway.c "$bin"/../obj/gateway/{usage/{login,quota/*},nginx/limit/memory}.o \
	"$bin"/../lib{core,gateway,core}.a -o "$TMP/gateway" $(pkg-config --libs libnats libssl libcrypto libcjson) -lm

install_bus_pod
jq -n --argjson n "$namespaces" '{apiVersion: "v1", kind: "List", items: [range($n) | "team-\(.)" |
	{apiVersion: "v1", kind: "Namespace", metadata: {name: .}},
	{apiVersion: "wso2.com/v1alpha1", kind: "API", metadata: {name: "api", namespace: .}, spec: {definition: {configmapName: "none"}}}]}' |
	k create -f - >/dev/null
ulimit -n $((4 * gateways + 1024))
GOGC=$(k get statefulset nats -n wso2-system -o 'jsonpath={..env[?(@.name=="GOGC")].value}')
export GOGC
GOMEMLIMIT=${4:-256}000000 start_server 2>"$TMP/prepare.log"
start_sidecar
NATS_CA_PEM=$(<"$TMP/ca.crt") start_service watcher
eventually test -e "$STORE_DIR/jetstream/APIM/streams/TOTALS" -a -e "$STORE_DIR/jetstream/QUOTAS/streams/QUOTAS"
kill $!
KEY=$(entry apim-bus-credentials wso2-system gateway-key) PYTHONPATH=tests/e2e/fleet \
	python3 bench/bus/measure.py "$TMP" "$port" "$server" "$sidecar" "$gateways" "$namespaces" "${2:-1000}" "${3:-120}"
