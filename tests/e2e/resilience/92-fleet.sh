#!/usr/bin/env bash
# Sixty gateways in forty namespaces, as shipped, under steady calls: see fleet/run.py. MINUTES=60 lengthens the calls.
# alone: it adds two nodes, and kills the bus
# full (fleet): it builds and runs sixty gateways
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it reads the memory of processes"
story "sixty gateways run for ${MINUTES:=10} minutes"
backend
# Without a request it would get no CPU beside the builds.
k set resources deployment/products --requests=cpu=200m >/dev/null
quietly_within 60 "the backend has its share" k rollout status deployment/products --timeout=1s
nodes_add
afterwards "ks delete securities,secrets -l fleet=$NS"
afterwards "kubectl delete namespaces,apipolicies -l fleet=$NS --timeout=10m"
python3 -u "$E2E/fleet/run.py" "$NS" "$MINUTES" "$(node_ip 1)"
