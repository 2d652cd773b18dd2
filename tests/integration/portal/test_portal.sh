#!/usr/bin/env bash
# test_portal.sh: portal-svc as a process: start, refusals, end.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
start_portal

test_document_of_itself() {
	same 3.0.3 "$(ask GET /openapi.json | jq -r .openapi)"
	status_is 200
}

test_unknown_path_and_method() {
	same "path /nothing not found" "$(ask GET /nothing | jq -r .description)"
	status_is 404
	ask DELETE /openapi.json >/dev/null
	status_is 405
}

test_body_that_is_too_long_is_refused() {
	head -c 1000000 /dev/zero >"$TMP/large"
	ask POST /openapi.json --data-binary "@$TMP/large" >/dev/null
	status_is 413
}

counts_requests() { curl -sf "$probe/metrics" | grep '^apim_portal_requests_total [1-9]'; }
test_metrics_count_requests() {
	ask GET /openapi.json >/dev/null
	eventually counts_requests
}

test_certificate_and_announcement_are_made_once() {
	eventually k get configmap portal -n wso2-system
	same "https://wso2apim.wso2.svc:9443/oauth2/jwks" "$(k get configmap portal -n wso2-system -o 'jsonpath={.data.jwksURL}')"
	k get secret wso2apim-tls -n wso2 -o 'jsonpath={.data.tls\.crt}' | base64 -d | openssl x509 -noout -checkhost wso2apim.wso2 | grep 'does match'
	k get secret wso2apim-tls -n wso2 -o json >"$TMP/before"
	k delete configmap portal -n wso2-system
	local portal probe portal_pid
	start_portal second
	eventually k get configmap portal -n wso2-system
	same "$(jq .data "$TMP/before")" "$(k get secret wso2apim-tls -n wso2 -o json | jq .data)"
}

announces_current_ca() {
	same "$(k get secret wso2apim-gateways-tls -n wso2 -o 'jsonpath={.data.tls\.crt}' | base64 -d)" \
		"$(k get configmap portal -n wso2-system -o json | jq -r '.data[] | select(startswith("-----BEGIN CERTIFICATE"))')"
}

refuses_secrets() { { k create secret generic probe -n wso2 --dry-run=server 2>&1 || true; } | grep 'exceeded quota'; }

# A quota delays the certificate, as a slow API server would.
test_first_announcement_waits_for_the_certificate() {
	local portal probe portal_pid
	k create quota none -n wso2 --hard=secrets=0
	k patch quota none -n wso2 --subresource=status --type=merge -p '{"status": {"hard": {"secrets": "0"}, "used": {"secrets": "0"}}}'
	eventually refuses_secrets
	k delete secret wso2apim-gateways-tls -n wso2
	start_portal new
	eventually grep 'what=certificates' "$TMP/new.log"
	k delete quota none -n wso2
	eventually announces_current_ca
	same '' "$(grep 'what=announcement' "$TMP/new.log")"
}

certificate_serves() { k get secret wso2apim-tls -n wso2 -o 'jsonpath={.data.tls\.crt}' | base64 -d | openssl x509 -noout "$@" | grep 'does match'; }

test_certificate_follows_the_url() {
	local portal probe portal_pid
	start_portal named '' https://portal.example.com:8443
	eventually certificate_serves -checkhost portal.example.com
	kill "$portal_pid"
	start_portal numbered '' 'https://[::1]'
	eventually certificate_serves -checkip ::1
	kill "$portal_pid"
	start_portal again
	eventually fails certificate_serves -checkip ::1
}

# As in its pod: portal-svc behind a socket, and the nginx.conf of the image with ports and a folder of ours.
test_nginx_serves_both_ports_by_tls() {
	local portal probe portal_pid nginx_pid run=$TMP/run first second
	first=$(free_port) second=$(free_port)
	mkdir "$run"
	start_portal behind "$run/http.sock"
	start_nginx "$run" "$first" "$second"
	k get secret wso2apim-tls -n wso2 -o 'jsonpath={.data.ca\.crt}' | base64 -d >"$TMP/ca.crt"
	for port in "$first" "$second"; do
		eventually curl -sf --max-time 5 --cacert "$TMP/ca.crt" "https://localhost:$port/openapi.json"
	done
	# The list for gateways comes from nginx for a second, and is not sent to those that have it.
	curl -sfi --cacert "$TMP/ca.crt" "https://localhost:$first/gateway/live/v2" >"$TMP/live"
	same 304 "$(curl -s -o /dev/null -w '%{http_code}' --cacert "$TMP/ca.crt" -H "If-None-Match: $(sed -n 's/^etag: \([^\r]*\)\r*$/\1/ip' "$TMP/live")" "https://localhost:$first/gateway/live/v2")"
	# A certificate of the user's own is served without a restart.
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=own.example -days 2 -keyout "$TMP/own.key" -out "$TMP/own.crt" 2>/dev/null
	k create secret tls wso2apim-tls -n wso2 --cert="$TMP/own.crt" --key="$TMP/own.key" --dry-run=client -o yaml | k replace -f -
	kill "$portal_pid"
	start_portal behind "$run/http.sock"
	is_own() { openssl s_client -connect "127.0.0.1:$first" </dev/null 2>/dev/null | grep 'CN = own.example'; }
	eventually is_own
	# One with the key of another is not used, by a new replica either.
	openssl ecparam -name prime256v1 -genkey -noout -out "$TMP/other.key"
	k patch secret wso2apim-tls -n wso2 -p "{\"data\":{\"tls.key\":\"$(base64 -w0 "$TMP/other.key")\"}}"
	kill "$portal_pid"
	start_portal behind "$run/http.sock"
	eventually grep 'does not match the certificate' "$TMP/behind.log"
	is_own
	# Gateways go on with the one that they know.
	k get configmap portal -n wso2-system -o 'jsonpath={.data.ca\.crt}' >"$TMP/gateways.crt"
	expect "$(<"$TMP/gateways.crt")" k get configmap wso2apim-ca -n wso2 -o 'jsonpath={.data.ca\.crt}'
	curl -sf --max-time 5 --cacert "$TMP/gateways.crt" --resolve "wso2apim.wso2.svc:$first:127.0.0.1" "https://wso2apim.wso2.svc:$first/oauth2/jwks"
	kill "$nginx_pid"
}

test_sigterm_ends_it() {
	local portal probe portal_pid
	start_portal another
	kill -TERM "$portal_pid"
	eventually test ! -e "/proc/$portal_pid"
}

run_tests
