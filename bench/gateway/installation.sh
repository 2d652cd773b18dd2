#!/usr/bin/env bash
# For idle.py: the operator, the bus and the portal of the checkout in the working directory, under its with-apiserver.sh.
# Prints one line of JSON with their containers and a gateway's variables, and ends with its input.
# shellcheck disable=SC2154 # portal.sh sets portal_pid, nginx_pid and probe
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

# container NAME PID PORT: records a process under the name of its container in the manifests, with the port of its probes.
container() { jq -nc --arg name "$1" --argjson pid "$2" --argjson port "$3" '{$name, $pid, $port}' >>"$TMP/containers"; }

install_operator
export_bus_passwords
port=$(free_port) front=$(free_port) bus_probe=$(free_port)
bus=localhost:$port url=https://127.0.0.1:$front
export ACCESS_DIR=$TMP/nats-access STORE_DIR=$TMP/bus
mkdir "$TMP"/{nats,nats-access,bus,front,replicas,usage}
sed "s|^listen:.*|listen: 127.0.0.1:$port|; /^http:/d; /^include.*monitoring/d; s|store_dir: /data|store_dir: $STORE_DIR|" deploy/bus/nats.conf >"$TMP/nats/nats.conf"
NATS_PASSWORD=$BUS_ACCESS_PASSWORD "$bin/bus-access" prepare
start nats env GOGC=40 GOMEMLIMIT=256000000 nats-server -c "$TMP/nats/nats.conf"
container nats $! "$bus_probe"
start bus-access env LISTEN_PORT="$bus_probe" NATS_URL="nats://$bus" NATS_PASSWORD="$BUS_ACCESS_PASSWORD" "$bin/bus-access"
container bus-access $! "$bus_probe"
NATS_CA_PEM=$(entry apim-bus-credentials wso2-system ca.crt)
export NATS_CA_PEM
for service in "${services[@]}"; do
	port=$(free_port)
	LISTEN_PORT=$port start_service "$service"
	container "$service" $! "$port"
done
port=$(free_port)
start standby env KUBECONFIG="$TMP/watcher.kubeconfig" NATS_URL="nats://$bus" NATS_USER=watcher NATS_PASSWORD="$WATCHER_PASSWORD" \
	POD_NAME=watcher-1 LISTEN_PORT="$port" "$bin/watcher"
container watcher $! "$port"
NATS_USER=portal-svc NATS_PASSWORD=$PORTAL_SVC_PASSWORD start_portal portal "$TMP/front/http.sock" "$url"
start_nginx "$TMP/front" "$front" "$(free_port)"
container portal-svc "$portal_pid" "${probe##*:}"
container nginx "$nginx_pid" "$front"

# A namespace with an API gets a login for quotas.
k create configmap controller-config -n wso2-system --from-literal=dockerRegistry=http://127.0.0.1:"$(free_port)"
k create secret generic apim-api-keys -n wso2-system "--from-literal=key=$(openssl rand -hex 32)"
cat >"$TMP/api.yaml" <<-END
	openapi: 3.0.0
	info: {title: Bench, version: v1}
	x-wso2-basePath: /bench
	x-wso2-disable-security: true
	x-wso2-production-endpoints: {urls: [http://backend]}
	paths: {/x: {get: {responses: {200: {description: ok}}}}}
END
k create configmap bench "--from-file=$TMP/api.yaml"
k apply -f - <<-END
	apiVersion: wso2.com/v1alpha1
	kind: API
	metadata: {name: bench}
	spec: {definition: {configmapName: bench}, image: registry.example/bench:1}
END
eventually entry mgw-replicas default password
for key in username password; do entry mgw-replicas default "$key" >"$TMP/replicas/$key"; done
# No pod runs here, so api-svc would keep checking the rollout. Without its document, the API is at rest.
eventually k get deployment bench
k delete configmap/bench deployment/bench
openssl rand 32 >"$TMP/replicas/key"
echo gateway >"$TMP/usage/username"
echo "$GATEWAY_PASSWORD" >"$TMP/usage/password"
tee "$TMP/usage/ca.crt" >"$TMP/replicas/ca.crt" <<<"$NATS_CA_PEM"
eventually curl -skf "$url/gateway/live/v2"

jq -nc --slurpfile containers "$TMP/containers" --arg tmp "$TMP" --arg url "$url" --arg nats "nats://$bus" \
	--rawfile ca "$TMP/front/tls.crt" '{$containers, variables: {PORTAL_LIVE_URL: "\($url)/gateway/live", PORTAL_CA: $ca, GATEWAY_QUOTAS_URL: $nats,
	GATEWAY_REPLICAS_KEY: "\($tmp)/replicas/key", GATEWAY_USAGE_URL: $nats, GATEWAY_USAGE_DIR: "\($tmp)/usage"}}' >&3
cat >/dev/null
