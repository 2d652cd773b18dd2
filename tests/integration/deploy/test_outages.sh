#!/usr/bin/env bash
# test_outages.sh: the alert rules, with the metrics that the real programs export before and during each outage.
# The bus has the ports of its pod and a volume that can fill, so the test has its own network and mounts.
# full (outages): it needs promtool and namespaces
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck disable=SC2016 # expanded by the inner shell
[[ -n ${OWN_NETWORK:-} ]] || OWN_NETWORK=1 exec unshare --map-root-user --net --mount sh -c 'ip link set lo up && exec "$0"' "$0"
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/nodes.sh
. tests/integration/support/nodes.sh

declare -A ports=([nats]=8080)
diagnose() { k get apis,securities -A && tail -n 3 "$TMP"/{watcher,api-svc,builder-svc}.log; }
metrics() { curl -sf --max-time 5 --noproxy '*' "http://127.0.0.1:${ports[$1]}/metrics"; }
exports() { metrics "$1" | grep -x "$2"; } # COMPONENT LINE

# scrape FOLDER [POD...]: saves the metrics of the services, and those of bus-access for each of these pods of the bus.
scrape() {
	local name target=$TMP/$1/job=apim-operator,namespace=wso2-system
	rm -rf "${TMP:?}/$1" && mkdir "$TMP/$1"
	for name in "${services[@]}"; do metrics "$name" >"$target,component=$name,pod=$name-0"; done
	for name in "${@:2}"; do metrics nats >"$target,component=nats,pod=$name"; done
}
alerts_are() { python3 -B tests/integration/support/promtool.py "$TMP/healthy" "$TMP/$1" "${@:2}"; } # FOLDER MINUTES ALERT...
# fires ALERT...: exactly these alerts fire after eight minutes, which leaves two for noticing and scraping.
fires() { scrape outage && alerts_are outage 8 "$@"; }
recovers() { eventually exports watcher 'apim_watcher_notices 1' && eventually fires; }

document_apply() { # PATH
	k create configmap store -n shop --dry-run=client -o yaml \
		--from-literal=api.yaml="{openapi: 3.0.0, info: {title: Store, version: v1}, x-wso2-disable-security: true,
  paths: {$1: {get: {responses: {'200': {description: fine}}}}}}" | k apply -f -
}
api_get() { k get api store -n shop -o json | jq -er "$1"; }
rolls_out() { pods_report shop store 1 && condition api store Ready True Ready shop && api_get "$1"; }
backend_set() { # READY
	k apply -n shop -f - <<<"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4,
  metadata: {name: products, labels: {kubernetes.io/service-name: products}}, endpoints: [{addresses: [192.0.2.1], conditions: {ready: $1}}]}"
}

test_1_a_healthy_installation_with_a_rolled_back_api_has_no_alert() {
	k create namespace shop
	k create service clusterip products --tcp=80 -n shop
	backend_set true
	document_apply /first
	k apply -n shop -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store},
  spec: {definition: {configmapName: store}, basePath: /store, backends: [{url: "http://products"}]}}'
	eventually rolls_out '.status.history | length == 1'
	first=$(api_get .status.image.digest)
	document_apply /second
	eventually rolls_out '.status.history | length == 2'
	k patch api store -n shop --type=merge -p "spec: {rollbackTo: '$first'}"
	eventually rolls_out 'any(.status.conditions[]; .type == "Stalled" and .reason == "RolledBack")'
	eventually exports watcher 'apim_watcher_problems 1'
	has_no_alert() { scrape healthy && alerts_are healthy 70; }
	eventually has_no_alert
}

# The Deployment has the same status whether its pod crashes, has no node or cannot pull. Prometheus has no target here.
test_2_a_gateway_without_a_pod_is_named() {
	pods_report shop store 0
	eventually exports watcher 'apim_watcher_gateway_down{.*} 1'
	fires ApiGatewayDown,namespace=shop,gateway=store
	pods_report shop store 1
	recovers
}

test_3_a_dead_backend_is_named_without_calls_and_behind_a_rollback() {
	backend_set false
	eventually exports watcher 'apim_watcher_object_failing{.*} 1'
	fires ApimObjectFailing,kind=API,namespace=shop,name=store
	alerts_are outage 16 ApimObjectFailing,kind=API,namespace=shop,name=store ApimObjectStalled
	backend_set true
	recovers
}

test_4_a_portal_without_a_pod_is_named() {
	k apply -f deploy/api-portal/
	eventually exports watcher 'apim_watcher_portal_down 1'
	fires ApimServiceDown,component=portal-svc
	pods_report wso2 wso2apim 1
	recovers
}

# The following tests have a bus of their own, whose first server has the sidecar.
server_start() { # NUMBER [CONFIGURATION]
	cat >"$TMP/$1.conf" <<-END
		server_name: nats-$1
		listen: 127.0.0.$(($1 + 1)):4222
		http: 127.0.0.$(($1 + 1)):8222
		jetstream { store_dir: $volume/$1, max_file: 900MB, sync_interval: always }
		authorization { user: bus-access, password: secret }
		${2:-}
	END
	start "nats-$1" nats-server -c "$TMP/$1.conf"
}
sidecar_start() { # REPLICAS
	start bus-access env BUS_REPLICAS="$1" NATS_URL=nats://127.0.0.1:4222 NATS_PASSWORD=secret ACCESS_DIR="$TMP" STORE_DIR="$volume" "$bin/bus-access"
	eventually exports nats 'apim_bus_server_healthy 1'
}
client() { nats --no-context -s nats://bus-access:secret@127.0.0.1:4222 "$@"; }

test_5_a_bus_that_cannot_write_is_named() {
	volume=$TMP/small
	mkdir "$volume"
	mount -t tmpfs -o size=8m tmpfs "$volume"
	trap 'umount -l "$volume"' EXIT
	server_start 0
	sidecar_start 1
	client stream add TEST --subjects=test --defaults
	scrape healthy nats-0
	alerts_are healthy 30

	fails cp /dev/zero "$volume/other"
	eventually exports nats 'apim_bus_volume_free_bytes 0'
	scrape outage nats-0
	alerts_are outage 8 ApimBusCannotWrite,pod=nats-0

	# The server keeps a write error until it restarts, even if there is room again.
	client publish test "$(printf '%09000d' 0)"
	eventually exports nats 'apim_bus_server_healthy 0'
	rm "$volume/other"
	eventually exports nats 'apim_bus_volume_free_bytes [1-9].*'
	scrape outage nats-0
	alerts_are outage 8 ApimBusCannotWrite,pod=nats-0
}

test_6_a_missing_server_of_three_is_named() {
	local i servers=()
	volume=$TMP/large
	for i in 0 1 2; do
		server_start "$i" "cluster { name: apim, listen: 127.0.0.$((i + 1)):6222, no_advertise: true, routes: [$(printf '"nats://127.0.0.%d:6222",' 1 2 3)] }"
		servers+=($!)
	done
	sidecar_start 3
	scrape healthy nats-{0,1,2}
	alerts_are healthy 30

	kill "${servers[2]}"
	lacks_one() { scrape outage nats-{0,1} && alerts_are outage 8 ApimBusLacksCopy,pod=nats-2; }
	eventually lacks_one

	kill "${servers[1]}"
	eventually exports nats 'apim_bus_server_healthy 0'
	scrape outage nats-0
	alerts_are outage 8 ApimBusCannotWrite,pod=nats-0 ApimBusLacksCopy,pod=nats-{0,1,2}
}

test_7_the_metrics_of_gateways_name_their_outages() {
	env "${nginx_variables[@]}" python3 -B tests/integration/support/gateway_outages.py "${bin%/bin}"
}

install_operator
k apply -f deploy/controller-configs >/dev/null
k patch configmap controller-config -n wso2-system -p "data: {dockerRegistry: 'http://$registry/gateways', allowLoopbackRegistry: 'true'}" >/dev/null
start_registry
start_bus
for service in "${services[@]}"; do
	ports[$service]=$(free_port)
	LISTEN_PORT=${ports[$service]} start_service "$service"
done
run_tests
