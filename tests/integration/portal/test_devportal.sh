#!/usr/bin/env bash
# test_devportal.sh: the pages for developers in a real browser, from finding an operation to its first answer by a real gateway.
# full (system): it needs a browser
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
command -v chromedriver >/dev/null || { echo "test_devportal.sh: SKIPPED: chromedriver is missing (deploy/local/apt.sh chromium-driver)" >&2; exit 77; }

front=$(free_port) http=$(free_port)
k apply -f - >"$TMP/objects.log" 2>&1 <<END || { cat "$TMP/objects.log"; exit 1; }
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: online-store, namespace: default}
spec: {definition: {configmapName: store, type: swagger}, replicas: 1}
---
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: online-store, namespace: default}
spec:
  title: Online-Store
  version: v1.0.0
  context: /store
  description: What the shop sells.
  state: PUBLISHED
  visibility: public
  api: online-store
  scheme: http
  port: $http
  security: [jwt]
  digest: sha256:0f3a5c1e9b7d2468ace013579bdf02468ace13579bdf0f3a5c1e9b7d2468ace0
  limit: {name: 10kPerMin, count: 10000, seconds: 60}
  operations:
    - {method: GET, path: /products, summary: All products, mock: true}
    - {method: POST, path: /orders, summary: Order something, limit: {name: ten, count: 10, seconds: 3600}}
    - {method: GET, path: /page}
  document: |
    {"openapi": "3.0.0", "info": {"title": "Online-Store", "version": "v1.0.0"}, "paths": {
      "/products": {"get": {"summary": "All products", "parameters": [{"name": "page", "in": "query", "schema": {"type": "integer"}}]}},
      "/orders": {"post": {"summary": "Order something", "requestBody": {"content": {"application/json": {"schema": {"type": "object", "properties": {"product": {"type": "string", "example": "apples"}}}}}}}}}}
---
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: online-store.2, namespace: default}
spec:
  title: Stock
  version: v1
  context: /stock
  description: <b>Not bold</b>
  api: online-store
  scheme: http
  port: $http
  security: [apiKey]
  operations: [{method: GET, path: /shelves, security: [apiKey], apiKey: {name: api_key, in: header}}]
  document: '{"openapi": "3.0.0", "paths": {}}'
END
start_streams
start_pages "$front"

# A gateway as api-svc runs it. Its answer is hostile.
mkdir -p "$TMP"/{swagger,credentials,usage}
cat >"$TMP/swagger/store.yaml" <<'END'
openapi: 3.0.0
info: {title: Online-Store, version: v1.0.0}
x-wso2-basePath: /store
x-wso2-endpoint-implementation-type: MOCKED_OAS
x-wso2-throttling-tier: 10kPerMin
paths:
  /products: {get: {responses: {'200': {content: {application/json: {example: ["<img src=x onerror=\"document.title='owned'\">"]}}}}}}
  /page: {get: {responses: {'200': {content: {text/html: {example: "<script>document.title='owned'</script>"}}}}}}
  /orders: {post: {security: [{jwt: [order]}], responses: {'200': {content: {application/json: {example: {}}}}}}}
components: {securitySchemes: {jwt: {type: oauth2, flows: {implicit: {authorizationUrl: 'https://id.example', scopes: {order: ''}}}}}}
END
cat >"$TMP/swagger/stock.yaml" <<'END'
openapi: 3.0.0
info: {title: Stock, version: v1}
x-wso2-basePath: /stock
x-wso2-endpoint-implementation-type: MOCKED_OAS
paths:
  /shelves: {get: {security: [{till: []}], responses: {'200': {content: {application/json: {example: []}}}}}}
END
echo '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "'"$(printf '%064d' 1)"'"}]}' >"$TMP/credentials/till.json"
cat >"$TMP/conf.json" <<END
{"securities": [{"name": "default-security-jwt", "type": "JWT", "issuers": [
	{"issuer": "https://127.0.0.1:$front/oauth2/token", "audience": "http://org.wso2.apimgt/gateway", "jwksUrl": "http://127.0.0.1:$http/keys"}]},
	{"name": "till", "type": "apiKey"}], "settings": {}}
END
"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.json" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
echo gateway >"$TMP/usage/username"
echo "$GATEWAY_PASSWORD" >"$TMP/usage/password"
run_gateway "$http" GATEWAY_WORKERS=1 PORTAL_ISSUER="https://127.0.0.1:$front/oauth2/token" PORTAL_KEYS="$(curl -sk "https://127.0.0.1:$front/oauth2/jwks")" \
	PORTAL_LIVE_URL="https://127.0.0.1:$front/gateway/live" PORTAL_CA="$(cat "$TMP/front/tls.crt")" GATEWAY_USAGE_URL="nats://$bus" \
	GATEWAY_USAGE_API=default/online-store GATEWAY_USAGE_SECONDS=1 GATEWAY_USAGE_DIR="$TMP/usage" GATEWAY_USAGE_PROGRAM="$bin/gateway-usage"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT
eventually admin_password

# browser TEST: see devportal.py.
export TMP BUS=$bus PORTAL=https://127.0.0.1:$front GATEWAY=http://127.0.0.1:$http SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"
browser() { PASSWORD=$(admin_password) timeout "$(patience_for 400)" python3 tests/integration/portal/devportal.py "$1"; }

test_first_answer_within_six_clicks() { browser first_answer; }
test_search_and_other_addresses_lead_to_the_pages() { browser find; }
test_keys_are_replaced_and_usage_is_shown() { browser keys_and_usage; }
test_publisher_approves_compares_and_deprecates() { browser publisher; }

run_tests
