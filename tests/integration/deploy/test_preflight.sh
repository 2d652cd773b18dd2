#!/usr/bin/env bash
# test_preflight.sh: the local cluster's scripts on other machines: their system, routes, firewall and proxy. It has its own network.
# full (system): it needs root
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
[[ ${1:-} == --unshared ]] || exec unshare --net --mount "$0" --unshared
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

touch "$TMP/os-release"
mount --bind "$TMP/os-release" /etc/os-release && mount -t tmpfs none /run && ip link set lo up || exit 1
system() { printf '%s\n' "ID=$1" "VERSION_ID=$2" "ID_LIKE=${3:-}" "PRETTY_NAME='${1^} $2'" >"$TMP/os-release"; }
refuses() { fails "${@:2}" 2>&1 | grep -F "$1"; } # TEXT COMMAND…
preflight=deploy/local/preflight.sh

test_debian_gets_the_list_of_changes() {
	system debian 13
	"$preflight" cluster 2>"$TMP/errors" | grep 'reboots after a kernel oops'
	"$preflight" packages 2>>"$TMP/errors" | grep 'installs missing Debian packages'
	expect '' cat "$TMP/errors"
}

test_other_systems_and_architectures_are_named() {
	system fedora 42
	refuses 'the system is Fedora 42' "$preflight" cluster
	system ubuntu 24.04 debian
	refuses 'the system is Ubuntu 24.04' "$preflight" packages
	"$preflight" cluster 2>&1 | grep 'warning: Ubuntu 24.04 is not tested'
	system debian 12
	refuses 'the architecture is i686' setarch i686 "$preflight" cluster
}

test_the_demo_points_to_make_try_where_root_lacks_privileges() {
	system debian 12
	fails setpriv --bounding-set -sys_admin --inh-caps -sys_admin hack/demo.sh 2>"$TMP/errors"
	grep -F 'the cluster needs namespaces' "$TMP/errors"
	grep -F "run 'make try'" "$TMP/errors"
	refuses 'is not writable' unshare --mount sh -c "mount -t tmpfs none /sys/fs/cgroup && $preflight cluster"
}

test_a_route_that_the_cluster_would_hide_is_refused() {
	local route
	system debian 12
	for route in default 0.0.0.0/1 128.0.0.0/1 172.17.0.0/16; do ip route add "$route" dev lo; done
	for route in 10.0.0.0/8 10.96.0.0/16 10.244.7.0/24; do
		"$preflight" cluster
		ip route add "$route" dev lo
		refuses "overlaps the route \"$route dev lo" "$preflight" cluster
		ALLOW_ROUTE_OVERLAP=1 "$preflight" cluster
		ip route delete "$route"
	done
}

test_a_node_reaches_a_host_whose_firewall_drops_input() {
	# shellcheck source=deploy/local/env.sh
	. deploy/local/env.sh
	# shellcheck source=deploy/local/lib/firewall.sh
	. deploy/local/lib/firewall.sh
	trap 'iptables -P INPUT ACCEPT; ip link delete "$BRIDGE"' EXIT
	ip netns add node
	ip link add "$BRIDGE" up type veth peer name eth0 netns node
	ip address add "$HOST_IP/24" dev "$BRIDGE"
	ip -n node address add "$(node_ip 1)/24" dev eth0
	ip -n node link set eth0 up
	ping_host() { nsenter --net=/run/netns/node busybox ping -c 1 -W 1 "$HOST_IP"; }
	iptables -P INPUT DROP
	fails ping_host
	firewall_open
	eventually ping_host
	firewall_restore
	expect '-P INPUT DROP' iptables -S INPUT
}

test_calls_to_the_cluster_bypass_a_proxy() {
	local address
	export http_proxy=http://127.0.0.1:9 no_proxy=corp.example
	# shellcheck source=deploy/local/env.sh
	. deploy/local/env.sh
	[[ $no_proxy == corp.example,* ]]
	for address in "$HOST_IP" "${LB_RANGE%-*}" "$DNS_IP"; do
		ip address add "$address" dev lo
		refuses "connect to $address port 80" curl -sS "http://$address"
		ip address delete "$address/32" dev lo
	done
}

run_tests
