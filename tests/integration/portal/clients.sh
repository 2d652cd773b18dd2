#!/usr/bin/env bash
# clients.sh: the samples, the console and a generated client, from what api-svc lists to a real gateway and its backend: make portal-browser.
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

# The API's fields differ from the document, so the portal must describe the compiled API.
fields="basePath: /boats, operations: [{match: 'tag:internal', hidden: true}], errors: problem"
mkdir -p "$TMP"/{swagger,credentials}
{ cat tests/integration/portal/data/ferry.yaml && echo "x-wso2-production-endpoints: {urls: ['http://127.0.0.1:$backend']}"; } >"$TMP/swagger/ferry.yaml"
k create configmap ferry --from-file="$TMP/swagger" >/dev/null
k apply -f - >/dev/null <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store},
	spec: {definition: {configmapName: ferry}, replicas: 1, portal: {visibility: public}, $fields}}"
stop_listing '{"endpoint": "127.0.0.1"}' online-store
k patch portalapi online-store --type=merge -p "{\"spec\": {\"port\": $https}}" >/dev/null

export TMP PORTAL=https://127.0.0.1:$front BACKEND_PORT=$backend
cat >"$TMP/conf.yaml" <<END
api: {$fields}
securities: [{name: default-security-jwt, type: JWT, issuers: [{issuer: '$PORTAL/oauth2/token',
  audience: 'http://org.wso2.apimgt/gateway', jwksUrl: '$PORTAL/oauth2/jwks'}]}]
END
"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.yaml" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
run_gateway "$(free_port)" GATEWAY_HTTPS_PORT="$https" GATEWAY_WORKERS=1 PORTAL_ISSUER="$PORTAL/oauth2/token" PORTAL_KEYS="$(curl -sk "$PORTAL/oauth2/jwks")" \
	PORTAL_LIVE_URL="$PORTAL/gateway/live" PORTAL_CA="$(cat "$TMP/front/tls.crt")"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT

browser() { PASSWORD=$(admin_password) timeout "$(patience_for 600)" python3 -B tests/integration/portal/clients.py "$1"; }

test_samples_in_four_languages_send_the_same_requests() { browser samples; }
test_console_sends_typed_inputs_and_files() { browser console; }
test_client_generated_from_the_document_gets_200() { browser generated; }

run_tests
