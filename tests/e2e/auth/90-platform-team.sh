#!/usr/bin/env bash
# What a platform team needs, on two pods and with tokens of the real Keycloak: rules on claims, declared keys, bursts, canaries,
# apictl top, an APIPolicy, and taking access away. The backends run on the cluster's machine.
# alone: there is one Keycloak
# full (keycloak): it needs Keycloak
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "its services run on the cluster's machine"
story "a platform team runs the APIs of many teams"
afterwards "deploy/local/keycloak.sh stop"
deploy/local/keycloak.sh start "$E2E/stack/realm.json" | sed 's/^/# /'
serve_on_host stable 18011 python3 "$E2E/stack/echo.py" "$HOST_IP" 18011 stable
serve_on_host canary 18012 python3 "$E2E/stack/echo.py" "$HOST_IP" 18012 canary
no_limits

apictl() { "$B/bin/apictl" "$@"; }
awaited() { apictl wait api/orders -n "$NS" --timeout=120; }
token() { # USER [CLIENT]
	curl -sSf --max-time 30 --cacert "$STATE/keycloak.crt" "https://$KEYCLOAK/realms/shop/protocol/openid-connect/token" \
		-d grant_type=password -d "username=$1" -d password=test -d "client_id=${2:-web}" | jq -r .access_token
}
call() { request "$1" orders "/orders$2" -D "$TMP/headers" "${@:3}"; } # STATUS PATH [CURL…]
body() { jq -r "$1" "$TMP/body"; }
header() { sed -n "s/^$1: \(.*\)\r/\1/Ip" "$TMP/headers"; }
# statuses N PATH [CURL…]: a line for each call. Each has its own connection, so that both pods get some.
statuses() {
	curl -sk --max-time 20 -o /dev/null -w '%{http_code}\n' -H 'Connection: close' "${@:3}" "https://$(address orders):9095/orders$2#[1-$1]"
}
# always STATUS PATH [CURL…]
always() {
	local seen
	seen=$(statuses 20 "${@:2}" | sort | uniq -c | xargs)
	echo "calls and their statuses: $seen"
	[[ $seen == "20 $1" ]]
}
log() { k logs -l app=orders -c mgworders --tail=-1 | grep '^{'; }
logged() { log | jq -sec "map(select($1)) | last"; }
metrics() {
	local pod
	for pod in $(pods_of orders); do k get --raw "/api/v1/namespaces/$NS/pods/${pod#*/}:9797/proxy/metrics"; done
}

# consumers HASH…: the keys of billing-job, among 2,000 other consumers.
consumers() {
	jq -n '{apiVersion: "wso2.com/v1alpha1", kind: "Security", metadata: {name: "partners"}, spec: {type: "apiKey", consumers: (
		[range(2000) | {name: "partner-\(.)", keySha256: [("0" * 64 + tostring)[-64:]]}] +
		[$ARGS.positional | select(length > 0) | {name: "billing-job", keySha256: ., scopes: ["orders.read"], claims: {tenant: "red"}}])}}' \
		--args "$@" | k apply --server-side -f - >/dev/null
}
apictl key new -o json >"$TMP/key-1"
apictl key new -o json >"$TMP/key-2"
first_key="api_key: $(jq -r .key "$TMP/key-1")" second_key="api_key: $(jq -r .key "$TMP/key-2")"
consumers "$(jq -r .keySha256 "$TMP/key-1")"

give orders-openapi <<'END'
openapi: 3.0.0
info: {title: Orders, version: v1}
components: {securitySchemes: {login: {type: http, scheme: bearer}}}
security: [{login: []}]
x-apim-request-hook: request.headers["X-Zone"] = "internal"
paths:
  /status: {get: {operationId: status, x-wso2-disable-security: true}}
  /debug: {get: {operationId: debug, x-wso2-disable-security: true}}
  /items: {get: {operationId: list_items}}
  /items/{id}: {get: {operationId: get_item, parameters: [{name: id, in: path, required: true, schema: {type: string}}]}}
  /items/audit: {get: {operationId: audit, tags: [admin]}}
  /invoices: {get: {operationId: list_invoices}}
  /payouts: {get: {operationId: list_payouts}}
  /search: {get: {operationId: search}}
  /flaky: {get: {operationId: flaky}}
END
k create secret generic keycloak-ca --from-literal=alias=keycloak --from-file=certificate.crt="$STATE/keycloak.crt" >/dev/null
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: keycloak}
spec:
  type: JWT
  securityConfig:
    - {issuer: "https://$KEYCLOAK/realms/shop", audience: orders, claims: {azp: [web, kiosk]}, scopePrefix: "api://shop/"}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: burst}
spec: {type: advance, timeUnit: sec, unitTime: 1, requestCount: {limit: 5}, per: {claim: sub}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders}
spec:
  definition: {configmapName: orders-openapi, endpointCertificates: [keycloak-ca]}
  replicas: 2
  autoscaling: {maxReplicas: 2}
  basePath: /orders
  backends:
    - {url: "http://stable:8000"}
    - {url: "http://canary:8000", weight: 0, when: {header: X-Canary, value: "1"}}
  ejection: {failures: 2, seconds: 600}
  security: [keycloak, partners]
  headers:
    request: {fromClaims: {X-User: sub, X-Tenant: tenant, X-Tier: "https://shop.example/account.tier"}}
  cors: {allowOrigins: ["https://*.shop.example"]}
  mcp: {enabled: true}
  operations:
    - {match: "tag:admin", claims: {realm_access.roles: [admin]}}
    - {match: list_invoices, scopes: [orders.read]}
    - {match: list_payouts, scopes: [orders.write]}
    - {match: search, rateLimits: [burst]}
END
admin="Authorization: Bearer $(token user-1)" clerk="Authorization: Bearer $(token user-2)"
quietly_within 180 "the API is ready" ready orders
now "apictl wait ends" awaited
within 60 "both pods take a token of Keycloak" always 200 /items -H "$clerk"
at_first="$(digest orders) $(rollout_of orders)"

# ---- who may call ----

now "a token of another client of the issuer is refused" call 401 /items -H "Authorization: Bearer $(token user-1 cli)"
now "so is one for another audience" call 401 /items -H "Authorization: Bearer $(token user-1 other)"
within 10 "the log has both values" logged '.reason == "audience" and (.detail | test("is .*, expected \"orders\""))'
now "a role among the realm's roles opens the operations of a tag" call 200 /items/audit -H "$admin"
same "a claim is found inside a claim whose name has dots" "user-1 gold" "$(body '.headers | "\(.["x-user"]) \(.["x-tier"])"')"
now "a user without the role gets 403" call 403 /items/audit -H "$clerk"
now "and gets no further with another spelling" call 400 /items/AUDIT -H "$clerk"
has_audit_tool() {
	call 200 /mcp -H "$1" -H 'Content-Type: application/json' -d '{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}' >/dev/null &&
		body '.result.tools | any(.name == "audit")'
}
same "only the user with the role sees the tool" "true false" "$(has_audit_tool "$admin") $(has_audit_tool "$clerk")"
now "MCP clients find the metadata" request 200 orders /.well-known/oauth-protected-resource/orders/mcp
same "its scopes have the issuer's prefix" "api://shop/orders.read api://shop/orders.write" "$(body '.scopes_supported | sort | join(" ")')"

now "a consumer's key passes, with its scope" call 200 /invoices -H "$first_key"
same "its name is its sub, and it has its claims" "billing-job red" "$(body '.headers | "\(.["x-user"]) \(.["x-tenant"])"')"
within 10 "the log names it" logged '.user == "billing-job"'
now "it lacks another scope" call 403 /payouts -H "$first_key"
now "a key that is not declared is refused" call 401 /items -H "$second_key"
consumers "$(jq -r .keySha256 "$TMP/key-1")" "$(jq -r .keySha256 "$TMP/key-2")"
within 45 "during a rotation, the new key passes" always 200 /items -H "$second_key"
now "and so does the old one" always 200 /items -H "$first_key"

# ---- bursts and canaries ----

began=$EPOCHSECONDS
statuses 60 /search -H "$clerk" -Z --parallel-max 6 --no-progress-meter >"$TMP/burst" || true
windows=$((EPOCHSECONDS - began + 1)) passed=$(grep -c 200 "$TMP/burst" || true) refused=$(grep -c 429 "$TMP/burst" || true)
echo "# $passed calls passed and $refused were refused in $windows windows"
now "two pods together allow five calls a second" test $((passed > 0 && passed <= 5 * windows && passed + refused == 60)) = 1
within 10 "a refusal's log line names the limit and the caller" logged '.status == 429 and .limit == "burst" and .limit_key == "user-2"'
within 10 "a later second allows calls again" call 200 /search -H "$clerk"

allowed_origin() { call 200 /status -H "Origin: $1" >/dev/null && header access-control-allow-origin; }
same "CORS allows a subdomain, and no domain that only ends alike" https://pr-7.shop.example \
	"$(allowed_origin https://pr-7.shop.example)$(allowed_origin https://myshop.example)"

now "a backend with weight 0 gets no calls" always 200 /flaky -H "$clerk"
now "but all with its header" always 500 /flaky -H "$clerk" -H 'X-Canary: 1'
edit orders '{"backends": [{"url": "http://stable:8000", "weight": 1}, {"url": "http://canary:8000", "weight": 1, "when": {"header": "X-Canary", "value": "1"}}]}'
now "the canary gets half of the calls" awaited
now "some of them fail" grep 500 <(statuses 20 /flaky -H "$clerk")
within 45 "until it is ejected" always 200 /flaky -H "$clerk"
within 10 "the log says so" logged '.ejected // "" | contains("canary")'
now "and so do the metrics" grep '^gateway_backend_ejected{.*canary.*} 1$' <(metrics)
now "its testers still reach it" call 200 /items -H "$clerk" -H 'X-Canary: 1'
same "and no other backend" canary "$(body .backend)"

# ---- an incident ----

# top_has FILE PATTERN…
top_has() {
	local pattern
	cat "$1"
	for pattern in "${@:2}"; do grep -q -- "$pattern" "$1" || { echo "lacks $pattern" && return 1; }; done
}
top_once() { apictl top orders -n "$NS" --since 10m >"$TMP/top" && top_has "$TMP/top" "$@"; }
now "apictl top sums up by operation, backend, caller and reason" top_once flaky canary:8000 user-2 billing-job burst audience
"$B/bin/apictl" top orders -n "$NS" >"$TMP/following" 2>&1 &
afterwards "kill $!"
customer="Authorization: Bearer $(token customer-42)"
top_follows() { call 200 /items -H "$customer" && top_has "$TMP/following" customer-42; }
within 30 "without --since, it shows new calls" top_follows

# ---- rules for all teams ----

policy() { # MODE MAX-AGE
	kubectl apply -f - >/dev/null <<-END
		{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: $NS}, spec: {namespaces: ["${NS%-*}-*"], mode: $1,
		  defaults: {errors: problem}, openOperations: ["GET /status"],
		  overrides: {headers: {request: {set: {X-Zone: public}}, response: {set: {Strict-Transport-Security: max-age=$2}}}}}}
	END
}
lists_change() { k get api orders -o json | jq -e --arg text "$1" '.status.policies[].changes[] | select(. == $text)'; }
has_max_age() { call 200 /status && [[ $(header strict-transport-security) == "max-age=$1" ]]; }
afterwards "kubectl delete apipolicy $NS"
policy report 1000
within 30 "a policy in mode report lists what it would change" lists_change 'GET /debug: needs credentials'
now "and changes nothing" always 200 /debug
policy enforce 1000
within 60 "an enforced policy reaches the pods" is orders PolicyApplied 'True Applied*'
now "an operation that the document opens is closed" always 401 /debug
now "a refusal" call 401 /debug
same "has the default's form and the override's header" "application/problem+json max-age=1000" \
	"$(header content-type) $(header strict-transport-security)"
now "a listed operation stays open" call 200 /status
same "a hook cannot change the policy's header" public "$(body '.headers["x-zone"]')"
now "the status names each change" lists_change 'errors: problem'
checked() {
	{ kubectl get apipolicy "$NS" -o json && k get api/orders configmap/orders-openapi -o json; } |
		jq -s '{apiVersion: "v1", kind: "List", items: [.[] | (.items // [.])[]]}' >"$TMP/manifests.json"
	! "$B/bin/toolkit" check --strict "$TMP/manifests.json" 2>"$TMP/said" && grep 'GET /debug needs credentials' "$TMP/said"
}
now "toolkit check --strict tells the team" checked

# ---- while the API has an invalid edit ----

edit orders '{"security": ["keycloack", "partners"]}'
reports 30 "a misspelt Security is named with its field" orders '*keycloack*spec.security*'
policy enforce 2000
within 60 "a new policy reaches its gateway all the same" has_max_age 2000
kubectl patch apipolicy "$NS" --type=merge -p 'spec: {overrides: {rateLimits: [missing]}}' >/dev/null
within 30 "the API reports a policy that its gateway cannot get" is orders PolicyApplied 'False *'
within 30 "and keeps serving" has_max_age 2000
watcher_metrics() {
	local pod
	for pod in $(ks get pods -l app.kubernetes.io/name=watcher -o name); do
		kubectl get --raw "/api/v1/namespaces/$SYSTEM/pods/${pod#*/}:8080/proxy/metrics"
	done
}
counts_it() { watcher_metrics | grep '^apim_watcher_policy_not_applied [1-9]'; }
within 30 "the alert's metric counts it" counts_it
kubectl patch apipolicy "$NS" --type=merge -p 'spec: {overrides: {rateLimits: null}}' >/dev/null

deny() { k patch security keycloak --type=merge -p "{\"spec\": {\"deny\": $1}}" >/dev/null; }
# The deadline is below the kubelet's own period.
takes_effect() {
	local since=${EPOCHREALTIME//[!0-9]/}
	within 45 "$1" always "${@:2}"
	echo "# after $(((${EPOCHREALTIME//[!0-9]/} - since) / 1000)) ms"
}
deny '[{"claim": "sub", "values": ["user-2"]}]'
takes_effect "a denied user's cached token gets 403 at both pods" 403 /items -H "$clerk"
now "other users pass" always 200 /items -H "$admin"
consumers
takes_effect "a removed consumer's key gets 401" 401 /items -H "$first_key"
deny '[{"claim": "realm_access", "values": ["nobody"]}]'
takes_effect "a claim that cannot be read refuses the call" 403 /items -H "$admin"
deny null
takes_effect "without the entry, the user is back" 200 /items -H "$clerk"

edit orders '{"security": ["keycloak", "partners"]}'
within 60 "after the correction, the policy applies" is orders PolicyApplied 'True Applied*'
now "in its new version" has_max_age 2000
same "image and pods have stayed through all of this" "$at_first" "$(digest orders) $(rollout_of orders)"

edit orders '{"security": null}'
reports 45 "a forgotten Security is a problem" orders '*spec.security is not set*'

# ---- the company's issuer and limit, once ----

afterwards "kubectl delete -n $SYSTEM security/$NS ratelimiting/$NS"
# The team has a limit of the same name.
kubectl apply -f - >/dev/null <<END
{apiVersion: v1, kind: List, items: [
  {apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: $NS, namespace: $SYSTEM},
   spec: {type: JWT, securityConfig: [{issuer: "https://$KEYCLOAK/realms/shop", audience: "{api}"}]}},
  {apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: $NS, namespace: $SYSTEM},
   spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 100000}, per: {claim: sub}, overrides: [{value: customer-42, limit: 3}]}},
  {apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: $NS, namespace: $NS},
   spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 100000}}}]}
END
consumers "$(jq -r .keySha256 "$TMP/key-1")"
edit orders "{\"security\": [\"partners\"], \"rateLimits\": [\"$NS\"]}"
within 120 "a team admits only its own keys" always 200 /items -H "$first_key"
kubectl patch apipolicy "$NS" --type=merge -p "spec: {overrides: {security: [$NS], rateLimits: [$NS]}}" >/dev/null
shows_company() { k get api orders -o wide | grep -E " policy_$NS +1 .* $NS,policy_$NS"; }
within 120 "kubectl shows the policy's Security and limit" shows_company
now "apictl wait ends" awaited
admin="Authorization: Bearer $(token user-1)" clerk="Authorization: Bearer $(token user-2)" customer="Authorization: Bearer $(token customer-42)"
within 60 "the company's tokens pass, with the API's name as their audience" always 200 /items -H "$clerk"
now "one for another audience does not" call 401 /items -H "Authorization: Bearer $(token user-1 other)"
within 60 "nor does the team's key" always 401 /items -H "$first_key"
now "the team's rules on claims stay" call 403 /items/audit -H "$clerk"
now "the company's limit applies beside the team's" grep 429 <(statuses 20 /items -H "$customer")
explained() { apictl explain orders GET /orders/items/audit -n "$NS" >"$TMP/explained" && top_has "$TMP/explained" "$@"; }
now "apictl explain names the sources" explained "audience orders  *APIPolicy $NS, override" 'roles: admin  *spec.operations.0., tag:admin'
ks patch security "$NS" --type=merge -p 'spec: {deny: [{claim: sub, values: [user-2]}]}' >/dev/null
takes_effect "a deny entry of the company's Security shuts a user out" 403 /items -H "$clerk"
now "and no other" always 200 /items -H "$admin"
