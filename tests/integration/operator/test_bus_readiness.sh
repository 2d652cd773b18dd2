#!/usr/bin/env bash
# test_bus_readiness.sh: the probe of bus-access beside one of three real servers. The ports are those of a pod, so it runs in a network
# namespace. The probe needs no API server.
# full (system): it needs a network namespace
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
[[ -n ${OWN_NETWORK:-} ]] || OWN_NETWORK=1 APISERVER=https://127.0.0.1:6443 exec unshare --map-root-user --net "$0"
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh

start_server() { # NUMBER
	cat >"$TMP/$1.conf" <<-END
		server_name: nats-$1
		listen: 127.0.0.$1:4222
		http: 127.0.0.$1:8222
		jetstream { store_dir: $TMP/store-$1 }
		authorization { user: bus-access, password: secret }
		cluster { name: apim, listen: 127.0.0.$1:6222, no_advertise: true, routes: [$(printf '"nats://127.0.0.%d:6222",' 1 2 3)] }
	END
	start "nats-$1" nats-server -c "$TMP/$1.conf"
}
get() { curl -s --max-time 5 --noproxy '*' "http://127.0.0.1:$1" "${@:2}"; }
is_catching_up() { get 8080/readyz | grep 'catching up'; }

test_a_server_is_ready_when_it_has_joined_its_cluster() {
	start_server 1
	start bus-access env BUS_REPLICAS=3 NATS_URL=nats://127.0.0.1:4222 NATS_PASSWORD=secret ACCESS_DIR="$TMP" "$bin/bus-access" --kubeconfig "$TMP/kubeconfig"
	eventually is_catching_up
	start_server 2
	start_server 3
	eventually get 8080/readyz -f
	get 8222/healthz -f
}

ip link set lo up
echo "{current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], clusters: [{name: a, cluster: {server: '$APISERVER'}}],
  users: [{name: a, user: {token: a}}]}" >"$TMP/kubeconfig"
run_tests
