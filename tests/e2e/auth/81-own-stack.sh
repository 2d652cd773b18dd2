#!/usr/bin/env bash
# The unchanged documents of real FastAPI and NestJS services, with tokens of the real Keycloak and decisions of the real OPA.
# These run on the cluster's machine, behind Services without a selector.
# alone: there is one Keycloak
# full (keycloak): it needs Keycloak
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "its services run on the cluster's machine"
story "a team's own stack works unchanged"
stack=$E2E/stack tools=$TREE/build/tools
afterwards "deploy/local/keycloak.sh stop"
deploy/local/keycloak.sh start "$stack/realm.json" | sed 's/^/# /'

fastapi() { serve_on_host "$1" "$2" env NAME="$1" VERSION="$3" "$tools/frameworks/bin/uvicorn" --app-dir "$stack" --host "$HOST_IP" --port "$2" orders:app; }
export PYTHONDONTWRITEBYTECODE=1
fastapi orders-app 18001 0.1.0
fastapi orders-next 18002 0.2.0
serve_on_host pets-app 18003 node "$tools/frameworks/pets.js" "$HOST_IP" 18003
printf 'package pets\nallow if input.claims.sub == "user-1"\n' >"$TMP/pets.rego"
serve_on_host opa 18004 "$tools/opa/bin/opa" run --server --disable-telemetry --addr "$HOST_IP:18004" "$TMP/pets.rego"

curl -sSf "http://$HOST_IP:18001/openapi.json" | give orders-openapi openapi.json
curl -sSf "http://$HOST_IP:18003/api-json" | give pets-openapi openapi.json
k create secret generic keycloak-ca --from-literal=alias=keycloak --from-file=certificate.crt="$STATE/keycloak.crt" >/dev/null
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders}
spec:
  definition: {configmapName: orders-openapi, endpointCertificates: [keycloak-ca]}
  basePath: /orders/v1
  publishedVersion: v1
  backends:
    - {url: "http://orders-app:8000", weight: 90}
    - {url: "http://orders-next:8000", weight: 10}
  security: [keycloak]
  rateLimits: [per-user]
  validation: {requests: enforce, responses: report}
  sourceRanges: {allow: [0.0.0.0/0], deny: [192.0.2.0/24]}
  headers:
    request: {set: {X-Team: shop}, fromClaims: {X-User: sub}, remove: [Cookie]}
    response: {set: {Cache-Control: no-store}}
  cors: {allowOrigins: ["https://shop.example"]}
  compression: true
  errors: problem
  encodedSlashes: true
  operations:
    - {match: GET /status, open: true}
    - {match: create_order, scopes: [orders.write], rateLimits: [writes], maxBodySize: 1Ki}
    - {match: GET /slow, timeoutSeconds: 1, retries: 0}
    - {match: "tag:internal", hidden: true}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: pets}
spec:
  definition: {configmapName: pets-openapi, endpointCertificates: [keycloak-ca]}
  basePath: /pets/v1
  backends: [{url: "http://pets-app:8000"}]
  security: [keycloak]
  validation: {requests: enforce}
  authorization: {url: "http://opa:8000/v1/data/pets/allow", timeoutMs: 2000}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: keycloak}
spec: {type: JWT, securityConfig: [{issuer: "https://$KEYCLOAK/realms/shop", audience: orders}]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: per-user}
spec: {type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 30}, per: {claim: sub}, overrides: [{value: customer-42, limit: 1000}]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: writes}
spec: {type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 3}}
END
within 180 "the document of FastAPI is published as it is" ready orders
within 120 "and that of NestJS" ready pets

token() { # USER [CLIENT [SCOPE]]
	curl -sSf --cacert "$STATE/keycloak.crt" "https://$KEYCLOAK/realms/shop/protocol/openid-connect/token" -d grant_type=password \
		-d "username=$1" -d password=test -d "client_id=${2:-web}" -d "scope=${3:-openid}" | jq -r .access_token
}
one=$(token user-1) two=$(token user-2) large=$(token customer-42) writer=$(token customer-42 web orders.write)
call() { request "$1" "$2" "/$2/v1$3" -H "Authorization: Bearer $4" -D "$TMP/headers" "${@:5}"; } # STATUS API PATH TOKEN [CURL…]
post() { call "$1" "$2" "$3" "$4" -H 'Content-Type: application/json' -d "$5"; }
body() { jq -r "$1" "$TMP/body"; }
header() { sed -n "s/^$1: \(.*\)\r/\1/Ip" "$TMP/headers"; }
metrics() { k get --raw "/api/v1/namespaces/$NS/pods/$(k get pods -l app=orders -o jsonpath='{.items[0].metadata.name}'):9797/proxy/metrics"; }

# Before the limit's shared counter is used by anything else.
within 60 "an open operation needs no token" request 200 orders /orders/v1/status -H 'X-User: admin'
same "a caller cannot send a header that comes from a claim" null "$(body '.headers["x-user"]')"
same "weights of 90 and 10 are exact" "18 orders-app 2 orders-next" \
	"$(curl -sk "https://$(address orders):9095/orders/v1/status?[1-20]" | jq -r .backend | sort | uniq -c | xargs)"
now "metrics name the backend" grep 'gateway_backend_requests_total{.*orders-next' <(metrics)

within 30 "the keys are found by discovery, and a token passes" call 200 orders /orders "$one" -H 'Cookie: a=b' -H 'X-User: admin'
same "request headers are set, taken from claims and removed" "shop user-1 null" "$(body '.headers | "\(.["x-team"]) \(.["x-user"]) \(.cookie)"')"
now "a token for another audience does not pass" call 401 orders /orders "$(token user-1 other)"
same "the refusal is a problem, with the response headers" "application/problem+json no-store 900901" \
	"$(header content-type) $(header cache-control) $(body .code)"
now "an operation's scope is needed" post 403 orders /orders "$large" '{"item": "tea", "count": 1}'
now "with it, the call passes" post 200 orders /orders "$writer" '{"item": "tea", "count": 1, "price": "1.50"}'
now "an invalid body is refused" post 400 orders /orders "$writer" '{"item": "tea", "count": 0}'
now "so is an invalid parameter" call 400 orders '/orders?limit=101' "$large"
now "so is a body above maxBodySize" post 413 orders /orders "$writer" "{\"item\": \"$(printf %2000s '')\", \"count\": 1}"
within 10 "an operation's limit adds to the API's" post 429 orders /orders "$writer" '{"item": "tea", "count": 1}'
now "an invalid response passes" call 200 orders /wrong "$large"
within 10 "and is counted" sh -c "kubectl logs -n $NS -l app=orders --tail=5 | grep /wrong | grep -i violation"
now "a hidden operation is not found, although /orders/{name} exists" call 404 orders /orders/export "$large"
now "an encoded slash passes" call 200 orders /orders/team%2Fapp "$large"
same "as it came" /orders/team%2Fapp "$(body .path)"
now "a slow backend gives 504" call 504 orders /slow "$large"
now "a response is compressed" call 200 orders '/orders?limit=100' "$large" --compressed -H 'Origin: https://shop.example'
same "with Vary, and CORS" "gzip 1 https://shop.example" \
	"$(header content-encoding) $(header vary | grep -ci accept-encoding) $(header access-control-allow-origin)"

statuses() { curl -sk -o /dev/null -w '%{http_code}\n' -H "Authorization: Bearer $1" "https://$(address orders):9095/orders/v1/orders?n=[1-35]" | grep -o '[0-9]\{3\}$' | sort | uniq -c | xargs; }
same "each user has a limit" "30 200 5 429" "$(statuses "$two")"
same "an override raises it" "35 200" "$(statuses "$large")"

within 30 "OPA lets one user call NestJS" call 200 pets /pets/7 "$one"
now "and not the other" call 403 pets /pets/7 "$two"
now "its schemas are enforced" post 400 pets /pets "$one" '{"name": "Rex", "kind": "fish"}'
now "a valid body passes" post 201 pets /pets "$one" '{"name": "Rex", "kind": "dog"}'

image=$(digest pets) before=$(revision pets) jobs=$(jobs_of pets)
edit pets "{\"sourceRanges\": {\"allow\": [\"192.0.2.0/24\"]}}"
within 90 "an edit of a field is served" revised pets "$before"
within 30 "another address gets 403 before its credentials are read" request 403 pets /pets/v1/pets/7
same "and nothing was built" "$image $jobs" "$(digest pets) $(jobs_of pets)"

edit pets '{"backends": [{"url": "http://pets-ap:8000"}]}'
reports 30 "a misspelt Service is named" pets '*pets-ap*'
strict_wait_fails() { ! "$B/bin/apictl" wait api/pets --namespace "$NS" --strict --timeout 60 >"$TMP/said" 2>&1 && grep pets-ap "$TMP/said"; }
now "apictl wait --strict fails, and names it" strict_wait_fails
edit pets '{"backends": [{"url": "http://pets-app:8001"}]}'
reports 30 "so is a wrong port" pets '*8001*'
edit pets '{"operations": [{"match": "GET /pet", "open": true}]}'
reports 30 "a rule that matches nothing is refused" pets '*spec.operations*GET /pet*'

before=$(revision orders)
curl -sSf "http://$HOST_IP:18002/openapi.json" | give orders-openapi openapi.json
within 120 "a regenerated document with another version is rolled out" revised orders "$before"
within 30 "address and tokens stay" call 200 orders /orders "$large"
