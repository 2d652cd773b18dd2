#!/usr/bin/env bash
# For idle.py: the bus and the portal of the checkout in the working directory, under its with-apiserver.sh.
# Prints one line of JSON with their processes and a gateway's variables, and ends with its input.
# shellcheck disable=SC2154 # portal.sh sets portal_pid and nginx_pid
set -euo pipefail
exec 3>&1 >&2
# shellcheck source=tests/integration/support/shell.sh
. tests/integration/support/shell.sh
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

entry() { k get secret "$1" -n "$2" -o json | jq -er --arg key "$3" '.data[$key] // empty | @base64d'; }
diagnose() { tail -n 5 "$TMP"/*.log; }

install_operator
export_bus_passwords
port=$(free_port) front=$(free_port)
bus=localhost:$port url=https://127.0.0.1:$front
export ACCESS_DIR=$TMP/nats-access STORE_DIR=$TMP/bus
mkdir "$TMP"/{nats,nats-access,bus,front,replicas,usage}
sed "s|^listen:.*|listen: 127.0.0.1:$port|; /^http:/d; /^include.*monitoring/d; s|store_dir: /data|store_dir: $STORE_DIR|" deploy/bus/nats.conf >"$TMP/nats/nats.conf"
NATS_PASSWORD=$BUS_ACCESS_PASSWORD "$bin/bus-access" prepare
start nats env -u GOGC nats-server -c "$TMP/nats/nats.conf"
bus_pids=$!
start bus-access env LISTEN_PORT=-1 NATS_URL="nats://$bus" NATS_PASSWORD="$BUS_ACCESS_PASSWORD" "$bin/bus-access"
bus_pids+=,$!
NATS_CA_PEM=$(entry apim-bus-credentials wso2-system ca.crt)
export NATS_CA_PEM
start_service watcher
NATS_USER=portal-svc NATS_PASSWORD=$PORTAL_SVC_PASSWORD start_portal portal "$TMP/front/http.sock" "$url"
start_nginx "$TMP/front" "$front" "$(free_port)"

# A namespace with an API gets a login for quotas.
k create configmap controller-config -n wso2-system --from-literal=dockerRegistry=registry.example
k create secret generic apim-api-keys -n wso2-system "--from-literal=key=$(openssl rand -hex 32)"
cat >"$TMP/api.yaml" <<-END
	openapi: 3.0.0
	info: {title: Bench, version: v1}
	x-wso2-basePath: /bench
	x-wso2-disable-security: true
	x-wso2-production-endpoints: {urls: [http://backend]}
	paths: {/x: {get: {responses: {200: {description: ok}}}}}
END
start_service api-svc
"$bin/apictl" add api -n bench --namespace default "--from-file=$TMP/api.yaml"
eventually entry mgw-replicas default password
for key in username password; do entry mgw-replicas default "$key" >"$TMP/replicas/$key"; done
openssl rand 32 >"$TMP/replicas/key"
echo gateway >"$TMP/usage/username"
echo "$GATEWAY_PASSWORD" >"$TMP/usage/password"
tee "$TMP/usage/ca.crt" >"$TMP/replicas/ca.crt" <<<"$NATS_CA_PEM"
eventually curl -skf "$url/gateway/live"

jq -nc --argjson bus "[$bus_pids]" --argjson portal "[$portal_pid,$nginx_pid]" --arg tmp "$TMP" --arg url "$url" --arg nats "nats://$bus" \
	--rawfile ca "$TMP/front/tls.crt" '{$bus, $portal, variables: {PORTAL_LIVE_URL: "\($url)/gateway/live", PORTAL_CA: $ca, GATEWAY_QUOTAS_URL: $nats,
	GATEWAY_REPLICAS_KEY: "\($tmp)/replicas/key", GATEWAY_USAGE_URL: $nats, GATEWAY_USAGE_DIR: "\($tmp)/usage"}}' >&3
cat >/dev/null
