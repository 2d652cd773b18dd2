#!/usr/bin/env bash
# test_cluster_down.sh: while the local cluster is down, its scripts stop before they connect.
# The test has a network without a route, and does not see a cluster that runs on this machine.
# full (system): it needs root
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
[[ ${1:-} == --unshared ]] || exec unshare --net --mount "$0" --unshared
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

mount -t tmpfs none /run && mount -t tmpfs none /sys/fs/cgroup && ip link set lo up || exit 1
export APIM_STATE=$TMP/state CLUSTER=local FULL=
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh

# The kernel counts each attempt to connect to an address without a route.
attempts() { nstat -asz IpOutNoRoutes | awk '$1 == "IpOutNoRoutes" { print $2 }'; }

stops() { # COMMAND…
	local before
	before=$(attempts)
	echo "$*"
	fails timeout "$PATIENCE" "$@" 2>&1 | grep -F "the local cluster is down: start it with 'make up'"
	same "$before" "$(attempts)"
}

test_an_attempt_to_connect_is_noticed() {
	local before
	before=$(attempts)
	fails curl -s "$API_SERVER"
	(($(attempts) > before))
}

test_the_scripts_of_the_cluster_stop() {
	local name
	for name in kubectl addons.sh images.sh smoke.sh; do stops "deploy/local/$name"; done
	for name in keycloak.sh registry.sh; do stops "deploy/local/$name" start; done
	stops deploy/local/auth-registry.sh start user password
	stops deploy/local/node.sh start 1
	stops deploy/images/build.sh "$LOCAL_REGISTRY"
}

test_scenarios_and_benchmarks_stop() {
	local script
	for script in tests/e2e/{run,sanitized,schemas}.sh tests/e2e/*/[0-9][0-9]-*.sh bench/control-plane/{builders,compare}.sh; do
		stops "$script"
	done
	stops bench/control-plane/kaniko.sh "docker://$LOCAL_REGISTRY/gateway" .
}

test_a_benchmark_stops_if_a_reboot_has_left_the_kubeconfig() {
	cat >"$TMP/kubeconfig" <<-END
		current-context: local
		contexts: [{name: local, context: {cluster: local, user: admin}}]
		clusters: [{name: local, cluster: {server: "$API_SERVER"}}]
		users: [{name: admin, user: {}}]
	END
	KUBECONFIG=$TMP/kubeconfig stops python3 -B bench/control-plane/run.py
}

test_down_deletes_the_kubeconfig_even_of_a_cluster_without_its_bridge() {
	mkdir -p "$RUN" "$STATE"
	echo "$STATE" >"$RUN/owner"
	touch "$ADMIN_CONF"
	stops deploy/local/kubectl get pods
	deploy/local/down.sh
	test ! -e "$ADMIN_CONF"
}

run_tests
