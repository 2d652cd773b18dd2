#!/usr/bin/env bash
# Runs in the virtual machine of 91-cgroup2.sh: starts node 2 of the host's cluster, and stops it after a line on the console.
set -euo pipefail
LOCAL=/src/deploy/local
# shellcheck source=deploy/local/lib/unit.sh
. "$LOCAL/lib/unit.sh"
# shellcheck source=deploy/local/lib/sweep.sh
. "$LOCAL/lib/sweep.sh"
trap 'tail -n 15 "$LOGS"/*.log; echo "guest: ended"' EXIT

"$LOCAL/preflight.sh" cluster
# What up.sh does before it starts a node, with a cable to the host's bridge in place of a control plane.
take_over
mkdir -p "$LOGS"
modprobe -a overlay br_netfilter
ip link add "$BRIDGE" type bridge
ip addr add "${HOST_IP%.*}.2/24" dev "$BRIDGE"
ip link set eth0 master "$BRIDGE" up
ip link set "$BRIDGE" up
"$LOCAL/node.sh" start 2
echo "guest: cgroup v$cgroup_version, process 1 is $(</proc/1/comm)"

read -r
"$LOCAL/down.sh"
"$LOCAL/leftovers.sh"
# Debian's own containerd runs beside the node's.
if pgrep -a 'containerd|kube|pause|sleep' | grep -v "^$(systemctl show -P MainPID containerd) "; then exit 1; fi
echo "guest: nothing is left"
