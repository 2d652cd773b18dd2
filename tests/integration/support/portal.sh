# shellcheck shell=bash disable=SC2034,SC2317 # for tests, called by name
# portal-svc on loopback, against the API server of shell.sh. Sourced after it. APICTL names an apictl beside which it stands.

bin=$(readlink -f "$(dirname "${APICTL:-build/release/bin/apictl}")")
[[ -x $bin/portal-svc ]] || { echo "$(basename "$0"): SKIPPED: $bin/portal-svc is missing (make)" >&2; exit 77; }

k() { kubectl "$@"; }

{
	k apply -f deploy/crds/ && crds_await crd/portalapis.wso2.com crd/portalapplications.wso2.com
	k create namespace wso2 && k create namespace wso2-system
} >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }

# start_portal [NAME [SOCKET [URL]]]: a replica; sets $portal (its URL), $probe and $portal_pid; returns when it is ready.
start_portal() {
	local name=${1:-portal} port probe_port
	port=$(free_port) probe_port=$(free_port)
	portal=http://127.0.0.1:$port probe=http://127.0.0.1:$probe_port
	setpriv --pdeathsig KILL -- env PORTAL_LISTEN="${2:-127.0.0.1:$port}" LISTEN_PORT="$probe_port" PORTAL_URL="${3:-$portal}" POD_NAME="$name" \
		NATS_URL="nats://${bus:-127.0.0.1:$(free_port)}" "$bin/portal-svc" >"$TMP/$name.log" 2>&1 &
	portal_pid=$!
	eventually curl -sf "$probe/readyz" || { cat "$TMP/$name.log"; exit 1; }
	portal_ready_us=${EPOCHREALTIME/./}
	# The first replica writes them after it is ready.
	eventually k get secret -n wso2 wso2apim-keys wso2apim-admin || exit 1
}

# start_nginx FOLDER PORT OTHER_PORT: the nginx.conf of the image in front of the replica whose socket is FOLDER/http.sock; sets $nginx_pid.
start_nginx() {
	eventually test -s "$1/tls.crt"
	mkdir -p "$1/devportal"
	ln -sfn "$TREE"/portal/site/pages/* "$1/devportal"
	ln -sfn "$TREE/build/tools/markdown-it" "$1/devportal/vendor"
	sed "s|/run/portal|$1|g; s|/usr/share/portal|$1|; s|listen 9443|listen 127.0.0.1:$2|; s|listen 8243|listen 127.0.0.1:$3|; 1i user root;" portal/server/nginx.conf >"$1/nginx.conf"
	setpriv --pdeathsig TERM -- nginx -c "$1/nginx.conf" -e stderr 2>"$1/nginx.log" &
	nginx_pid=$!
}

# start_pages PORT: a replica behind nginx, in $TMP/front. Its console finds the gateway of run_gateway by the name of its Service.
start_pages() {
	mkdir -p "$TMP/bin" "$TMP/front"
	printf '127.0.0.1 localhost online-store.default.svc\n' >"$TMP/hosts"
	cat >"$TMP/bin/portal-svc" <<-END
		#!/bin/sh
		exec unshare --mount sh -c 'mount --bind "$TMP/hosts" /etc/hosts && exec "$bin/portal-svc"'
	END
	chmod +x "$TMP/bin/portal-svc"
	bin=$TMP/bin start_portal portal "$TMP/front/http.sock" "https://127.0.0.1:$1"
	start_nginx "$TMP/front" "$1" "$(free_port)"
	eventually curl -skf "https://127.0.0.1:$1/devportal/"
}

# run_gateway PORT [VARIABLE=VALUE…]: $TMP/contract.json, as api-svc runs it for API default/online-store; sets $gateway.
run_gateway() {
	# shellcheck disable=SC2154 # shell.sh sets nginx_variables
	setpriv --pdeathsig TERM -- env "${nginx_variables[@]}" GATEWAY_CONTRACT="$TMP/contract.json" GATEWAY_RUN_DIR="$TMP/run" GATEWAY_MODULE="$bin/../gateway/ngx_http_apim_module.so" \
		GATEWAY_CREDENTIALS_DIR="$TMP/credentials" GATEWAY_TLS_DIR="$TMP/tls" GATEWAY_BIND=127.0.0.1 GATEWAY_HTTP_PORT="$1" \
		GATEWAY_HTTPS_PORT="$(free_port)" GATEWAY_METRICS_PORT="$(free_port)" GATEWAY_PRE_STOP_SECONDS=0 GATEWAY_NGINX="${GATEWAY_NGINX:-/usr/sbin/nginx}" \
		API_NAMESPACE=default API_NAME=online-store "${@:2}" "$bin/gateway" >"$TMP/gateway.log" 2>&1 &
	gateway=$!
	eventually curl -sf "http://127.0.0.1:$1/health" || { cat "$TMP/gateway.log"; exit 1; }
}

# run_gateway_with_plans PORTAL_PORT PORT [VARIABLE=VALUE…]: no image is built here, so the gateway is compiled from $TMP/swagger and the
# policies of ratelimit-svc. It trusts the portal in $TMP/front, and reports its usage.
run_gateway_with_plans() {
	local url=https://127.0.0.1:$1
	mkdir -p "$TMP"/{credentials,usage}
	cat >"$TMP/conf.yaml" <<-END
		settings: {limitHeaders: true}
		securities: [{name: default-security-jwt, type: JWT, issuers: [{issuer: '$url/oauth2/token', validateSubscription: true,
		  audience: 'http://org.wso2.apimgt/gateway', jwksUrl: 'http://127.0.0.1:$2/keys'}]}, {name: petstorekey, type: apiKey}]
		policies:
		$(k get configmap policy-configmap -o 'jsonpath={.data.policies\.yaml}' | sed 's/^/  /')
	END
	"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.yaml" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
	printf '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "%064d"}]}' 1 >"$TMP/credentials/petstorekey.json"
	echo gateway >"$TMP/usage/username"
	echo "$GATEWAY_PASSWORD" >"$TMP/usage/password"
	run_gateway "$2" GATEWAY_WORKERS=1 PORTAL_ISSUER="$url/oauth2/token" PORTAL_KEYS="$(curl -sk "$url/oauth2/jwks")" \
		PORTAL_LIVE_URL="$url/gateway/live" PORTAL_CA="$(cat "$TMP/front/tls.crt")" GATEWAY_USAGE_URL="nats://$bus" \
		GATEWAY_USAGE_API=default/online-store GATEWAY_USAGE_SECONDS=1 GATEWAY_USAGE_DIR="$TMP/usage" GATEWAY_USAGE_PROGRAM="$bin/gateway-usage" "${@:3}"
}

# start_streams: the bus with its users, and a watcher that makes its streams. Source services.sh before this file.
start_streams() {
	start_bus
	bus_pid=$!
	start watcher env NATS_URL="nats://$bus" NATS_USER=watcher NATS_PASSWORD="$WATCHER_PASSWORD" POD_NAME=watcher-0 LISTEN_PORT=-1 "$bin/watcher"
}

admin_password() { k get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d; }

# ask METHOD PATH [CURL OPTION…]: prints the response's body; its status is in $TMP/status.
ask() {
	curl -s --max-time "$PATIENCE" -X "$1" -o "$TMP/body" -w '%{http_code}' "${@:3}" "$portal$2" >"$TMP/status"
	cat "$TMP/body"
}
status_is() { same "$1" "$(cat "$TMP/status")"; }

# start_listing: the operator's services, which list each API in the portal that runs. Sets $api_svc_pid. Source services.sh before this file.
start_listing() {
	local service
	k apply -f deploy/controller-configs/ >"$TMP/configs.log" 2>&1 || { cat "$TMP/configs.log"; exit 1; }
	eventually k get configmap portal -n wso2-system || exit 1
	for service in watcher security-svc ratelimit-svc api-svc; do start_service "$service"; done
	api_svc_pid=$!
}

# stop_listing STATUS API…: no pod runs here, so the APIs get their address by hand, and api-svc must not correct it.
stop_listing() {
	local name
	for name in "${@:2}"; do
		eventually k get portalapi "$name" || { k get api "$name" -o 'jsonpath={.status.conditions}'; exit 1; }
	done
	kill -KILL "$api_svc_pid"
	wait "$api_svc_pid" 2>/dev/null || true
	for name in "${@:2}"; do k patch api "$name" --subresource=status --type=merge -p "{\"status\": $1}" >/dev/null; done
}
