#!/usr/bin/env bash
# try_it.sh: Send, Copy as curl and the samples make the same request, and a validating gateway accepts it: make portal-browser T=try_it.
# SEED chooses other values for the generated operations.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

front=$(free_port) https=$(free_port) backend=$(free_port)
install_operator
start_bus
start_pages "$front"
start_listing

fields="basePath: /shop, validation: {requests: enforce}, routes: [{path: /invoices/*, security: [default-security-jwt]}]"
mkdir -p "$TMP"/{swagger,credentials}
python3 -B tests/integration/portal/encodings_api.py "http://127.0.0.1:$backend" >"$TMP/swagger/shop.json"
k create configmap shop --from-file="$TMP/swagger" >/dev/null
k apply -f deploy/samples/scenario-19/apikey-security.yaml -f - >/dev/null <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store},
	spec: {definition: {configmapName: shop}, replicas: 1, portal: {visibility: public}, $fields}}"
stop_listing '{"endpoint": "127.0.0.1"}' online-store
k patch portalapi online-store --type=merge -p "{\"spec\": {\"port\": $https}}" >/dev/null

export TMP PORTAL=https://127.0.0.1:$front BACKEND_PORT=$backend SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"
cat >"$TMP/conf.yaml" <<END
api: {$fields}
securities: [{name: petstorekey, type: apiKey}, {name: default-security-jwt, type: JWT, issuers: [{issuer: '$PORTAL/oauth2/token',
  audience: 'http://org.wso2.apimgt/gateway', jwksUrl: '$PORTAL/oauth2/jwks'}]}]
END
"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.yaml" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
printf '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "%064d"}]}' 1 >"$TMP/credentials/petstorekey.json"
run_gateway "$(free_port)" GATEWAY_HTTPS_PORT="$https" GATEWAY_WORKERS=1 PORTAL_ISSUER="$PORTAL/oauth2/token" PORTAL_KEYS="$(curl -sk "$PORTAL/oauth2/jwks")" \
	PORTAL_LIVE_URL="$PORTAL/gateway/live" PORTAL_CA="$(cat "$TMP/front/tls.crt")"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT

browser() { PASSWORD=$(admin_password) timeout "$(patience_for 900)" python3 -B tests/integration/portal/try_it.py "$1"; }

test_each_encoding_passes_the_validation_from_the_page_and_from_its_copies() { browser encodings; }
test_console_sends_what_it_shows_and_reports_what_happened() { browser console; }
test_new_key_is_never_lost_and_none_is_made_unasked() { browser secrets; }

run_tests
