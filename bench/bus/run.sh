#!/usr/bin/env bash
# run.sh GATEWAYS [COUNTERS [SECONDS [LIMIT_MIB]]]: measures the shipped bus with full streams, a real portal and simulated gateways.
# Prints the figures for docs/how-to/scale-the-operator.md. Fails if the bus loses calls or exceeds LIMIT_MIB, by default its shipped limit.
# It also fails if the idle bus exceeds its memory request. BUS_VOLUME_GIB=2 doubles the streams.
# With PLAN_RATE=N, all gateways share the counters of one namespace's plans, and each counts N calls a second.
set -euo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/bus_pod.sh
. tests/integration/support/bus_pod.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
gateways=${1:?how many gateways}
namespaces=$((${PLAN_RATE:-0} > 0 ? 1 : gateways * 2 / 3))
export PYTHONPATH=tests/e2e/fleet:tests/integration/portal PYTHONDONTWRITEBYTECODE=1 BUS_VOLUME_GIB=${BUS_VOLUME_GIB:-1}
export APPLICATION=0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa # whose key is in the usage events of bills.py

server_field() { k get statefulset nats -n wso2-system -o "jsonpath={.spec.template.spec.containers[0].$1}"; }

objects_create() {
	jq -n --argjson n "$namespaces" '{apiVersion: "v1", kind: "List", items: [range($n) | "team-\(.)" |
		{apiVersion: "v1", kind: "Namespace", metadata: {name: .}},
		{apiVersion: "wso2.com/v1alpha1", kind: "API", metadata: {name: "api", namespace: .}, spec: {definition: {configmapName: "none"}}}]}' |
		k create -f -
	k create -f - <<-END
		---
		{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: store}, spec: {title: store, version: v1, api: store}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: PortalApplication, metadata: {namespace: wso2, name: $APPLICATION}, spec: {name: till, owner: admin}}
	END
}

stream_is_full() {
	nats --no-context -s "nats://$bus" --user backup --password "$BACKUP_PASSWORD" --inbox-prefix _INBOX.backup request --raw "\$JS.API.STREAM.INFO.$1" '' </dev/null |
		jq -e '.state.bytes > 0.95 * .config.max_bytes' >/dev/null
}

# Uses a server that does not wait for the disk, because it writes the data of months.
streams_fill() {
	local pid name
	sed '/include \.\./d; s/, sync_interval: always//' "$TMP/nats/nats.conf" >"$TMP/fill.conf"
	start fill nats-server -c "$TMP/fill.conf"
	pid=$!
	start_service watcher
	eventually test -e "$STORE_DIR/jetstream/APIM/streams/TOTALS"
	stop $!
	BUS=$bus python3 bench/bus/fill.py
	for name in BILLS TOTALS USAGE; do
		stream_is_full "$name" || { echo "the stream $name is not full: raise the amounts in bench/bus/fill.py" >&2 && exit 1; }
	done
	stop "$pid"
}

request_check() {
	local request_mib idle_mib
	request_mib=$(($(server_field resources.requests.memory | tr -d Mi) * BUS_VOLUME_GIB))
	idle_mib=$(awk '/VmRSS/ { print int($2 / 1024) }' "/proc/$server/status")
	echo "With full streams and no gateway, NATS uses $idle_mib MiB, and requests $request_mib MiB."
	((idle_mib <= request_mib))
}

make --no-print-directory -s build/release/bench/bus-gateway
install_bus_pod
sed -i "s/max_file: 900/max_file: $((900 * BUS_VOLUME_GIB))/" "$TMP/nats/nats.conf"
streams_fill
objects_create >/dev/null
ulimit -n $((4 * gateways + 1024))
limit_mib=${4:-$(server_field resources.limits.memory | tr -d Mi)}
GOGC=$(server_field 'env[?(@.name=="GOGC")].value') GOMEMLIMIT=${limit_mib}000000 GODEBUG=gctrace=1 start_server 2>"$TMP/prepare.log"
start_sidecar
eventually test -e "$STORE_DIR/jetstream/QUOTAS/streams/QUOTAS"
# The garbage from reading the streams stays until Go collects it, which an idle server does every two minutes.
poll "$(patience_for 300)" /dev/null request_check || true
request_check
NATS_CA_PEM=$(<"$TMP/ca.crt") start_portal
ask POST /auth/password -c "$TMP/cookies" -H "Origin: $portal" -d user=admin --data-urlencode "password=$(admin_password)" >/dev/null
KEY=$(entry apim-bus-credentials wso2-system gateway-key) PORTAL=$portal \
	python3 bench/bus/measure.py "$TMP" "$port" "$server" "$sidecar" "$gateways" "$namespaces" "${2:-1000}" "${3:-120}" "$limit_mib"
echo "ok - the bus serves $gateways gateways and the portal's reports within $limit_mib MiB"
