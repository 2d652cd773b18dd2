#!/usr/bin/env bash
# What a replica of the portal takes: a real API server, portal-svc behind its nginx, and clients on this machine, without TLS.
# Prints a table.
# shellcheck disable=SC2154 # portal, portal_pid: of portal.sh
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
[[ -n ${APISERVER:-} ]] || exec "$here/../../tests/integration/support/with-apiserver.sh" "$here/serve.sh"
# shellcheck source=tests/integration/support/shell.sh
. "$here/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

run=$TMP/run front=$(free_port)
mkdir "$run"
sed "s|/run/portal|$run|g; s|listen 9443.*|listen 127.0.0.1:$front;|; /listen 8243/d; /ssl_certificate/d; s|limit_conn address 200|limit_conn address 2000|; 1i user root;" \
	portal/server/nginx.conf >"$TMP/nginx.conf"
setpriv --pdeathsig TERM -- nginx -c "$TMP/nginx.conf" -e stderr &
nginx_pid=$!

start() { # NAME
	local since=${EPOCHREALTIME/./}
	start_portal "$1" "$run/http.sock"
	took_ms=$(((portal_ready_us - since) / 1000))
	sleep 3
	memory_mb=$(awk '/^VmRSS/ { print int($2 / 1024) }' "/proc/$portal_pid/status")
}

echo '| what | goal | measured |'
echo '|---|---|---|'
start empty
echo "| start to ready, without applications | 1 s | $took_ms ms |"
echo "| memory, idle | 25 MB | $memory_mb MB |"
kill "$portal_pid"
python3 "$here/serve.py" fill
start full
echo "| start to ready, 10,000 applications with 50,000 subscriptions | | $took_ms ms |"
echo "| memory with these | 120 MB | $memory_mb MB |"
PASSWORD=$(k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d)
export PASSWORD
python3 "$here/serve.py" clients "http://127.0.0.1:$front" "$portal_pid" "$(pgrep -d ' ' -P "$nginx_pid" -f 'worker process')"
kill "$portal_pid" "$nginx_pid"
