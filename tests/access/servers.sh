#!/usr/bin/env bash
# servers.sh OPTION…: runs run.py against a real API server, bus, watcher, security-svc, api-svc, portal and gateways.
# shellcheck disable=SC2154 # services.sh sets bin and bus
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh

install_operator
configure_unset_keys
for namespace in wso2 staging prod; do
	k create namespace "$namespace" >/dev/null || exit 1
done
# A step cannot wait a minute here, so gateways cache no response of the key manager.
k patch configmap apim-config -n wso2-system -p 'data: {jwtTokenCacheExpiryTime: "0"}' >/dev/null || exit 1
start_bus
for service in watcher security-svc api-svc; do start_service "$service"; done

# The portal needs two ports, and each of three gateways four.
FREE_PORTS=$(for _ in {1..14}; do free_port; done)
export FREE_PORTS PATIENCE NATS_URL=nats://$bus
python3 -B tests/access/run.py "$bin/.." --servers "$TMP" "$@"
