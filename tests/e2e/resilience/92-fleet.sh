#!/usr/bin/env bash
# Sixty gateways in forty namespaces, as shipped, under steady calls: see fleet/run.py. MINUTES=60 lengthens the calls.
# UPGRADE=1 begins with release 7eb40b0f, whose bus this fleet crashes.
# alone: it adds two nodes, and kills the bus
# full (fleet): it builds and runs sixty gateways
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it reads the memory of processes"
story "sixty gateways run for ${MINUTES:=10} minutes"
upgrade=()
if [[ -n ${UPGRADE:-} ]]; then
	release=7eb40b0f
	# shellcheck source=tests/e2e/upgrade.sh
	. tests/e2e/upgrade.sh
	release_prepare operator portal toolkit gateway
	now "release $release is installed" operator_install "$old" "$TMP/images.env"
	export -f operator_install
	export LOCAL_REGISTRY B TMP TREE
	upgrade=(bash -c operator_install)
fi
backend
# Without a request it would get no CPU beside the builds.
k set resources deployment/products --requests=cpu=200m >/dev/null
quietly_within 60 "the backend has its share" k rollout status deployment/products --timeout=1s
nodes_add
afterwards "ks delete securities,secrets -l fleet=$NS"
afterwards "kubectl delete namespaces,apipolicies -l fleet=$NS --timeout=10m"
python3 -u "$E2E/fleet/run.py" "$NS" "$MINUTES" "$(node_ip 1)" "${upgrade[@]}"
