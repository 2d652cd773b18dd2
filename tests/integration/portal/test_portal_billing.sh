#!/usr/bin/env bash
# test_portal_billing.sh: the CSV of a month has the calls that were made at real gateways, or says that it has not.
# full (outages): it waits for leases
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

# All calls must be in one month.
while [[ $(date -ud '-2 minutes' +%m) != "$(date -ud '+5 minutes' +%m)" ]]; do sleep 10; done
month=$(date -u +%Y-%m) last_month=$(date -ud "$(date -u +%Y-%m-01) -1 day" +%Y-%m)

k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: online-store},
	spec: {title: Store, version: v1, context: /store, api: online-store, plans: [{name: free}, {name: paid}]}}' || exit 1
start_streams
start_portal
url=$portal
disown "$portal_pid" # a test kills it

mkdir -p "$TMP"/{swagger,credentials,usage}
cat >"$TMP/swagger/store.yaml" <<'END'
{openapi: 3.0.0, info: {title: Store, version: v1}, x-wso2-basePath: /store, x-wso2-endpoint-implementation-type: MOCKED_OAS,
 paths: {/prices: {get: {security: [{till: []}], responses: {'200': {content: {application/json: {example: []}}}}}}}}
END
cat >"$TMP/conf.yaml" <<'END'
{securities: [{name: till, type: apiKey}], settings: {},
 policies: {subscriptionPolicies: [{free: {count: 3, unitTime: 2, timeUnit: day}}, {paid: {count: 9999, unitTime: 2, timeUnit: day}}]}}
END
"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.yaml" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
printf '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "%064d"}]}' 1 >"$TMP/credentials/till.json"
echo gateway >"$TMP/usage/username"
echo "$GATEWAY_PASSWORD" >"$TMP/usage/password"
ask POST /auth/password -c "$TMP/jar" -H "Origin: $url" -d user=admin --data-urlencode "password=$(admin_password)" >/dev/null

start_pod() {
	http=$(free_port)
	run_gateway "$http" GATEWAY_RUN_DIR="$TMP/run$http" GATEWAY_WORKERS=1 PORTAL_LIVE_URL="$url/gateway/live" PORTAL_ISSUER="$url/oauth2/token" \
		PORTAL_KEYS="$(curl -sf "$url/oauth2/jwks")" GATEWAY_USAGE_URL="nats://$bus" GATEWAY_USAGE_API=default/online-store \
		GATEWAY_USAGE_DIR="$TMP/usage" GATEWAY_USAGE_PROGRAM="$bin/gateway-usage"
}
start_portal_again() { start_portal again "${url#http://}" "$url"; }
# rest METHOD PATH [BODY]
rest() { curl -sS --fail-with-body -X "$1" -b "$TMP/jar" -H "Origin: $url" -H 'X-Requested-With: test' --json "${3:-{\}}" "$url/api/$2"; }
# subscribe OWNER PLAN: sets $application, $subscription and $key.
subscribe() {
	application=$(rest POST am/store/v1/applications '{"name": "till"}' | jq -er .applicationId)
	rest POST "am/admin/v0.16/applications/$application/change-owner?owner=$1&keepCredentials=true"
	subscription=$(rest POST am/store/v1/subscriptions "$(rest GET am/store/v1/apis |
		jq --arg id "$application" --arg plan "$2" '{applicationId: $id, apiId: .list[0].id, throttlingPolicy: $plan}')" | jq -er .subscriptionId)
	key=$(rest POST "am/store/v1/applications/$application/api-keys/PRODUCTION/generate" | jq -er .apikey)
}
# call N: prints the statuses.
call() { curl -s -o /dev/null -w '%{http_code}\n' -H "api_key: $key" "http://127.0.0.1:$http/store/prices?n=[1-$1]" | tee -a "$TMP/statuses"; }
sums() { rest GET "portal/v1/usage/$month.csv" | grep Store | cut -d, -f2,7,8,9,12 | LC_ALL=C sort; }
notes() { rest GET "portal/v1/usage/$1.csv" | grep -o '"T.*"'; }
as_user() { nats --no-context -s "nats://$bus" --user "$1" --password "$2" --inbox-prefix "_INBOX.$1" "${@:3}" </dev/null; }
cursor() { as_user portal-svc "$PORTAL_SVC_PASSWORD" request totals.cursor "$1" | grep '"seq"'; }

test_1_sums_equal_the_calls_through_a_rollout_and_a_restart() {
	local old refused
	eventually cursor "{\"month\": \"$last_month\", \"consumers\": true}"
	start_pod
	subscribe %3Dann free
	call 5
	rest PUT "am/store/v1/subscriptions/$subscription" '{"throttlingPolicy": "paid"}'
	eventually expect 200 call 1
	call 99
	old=$gateway
	start_pod
	kill "$old"
	call 100
	eventually sums
	kill -KILL "$portal_pid"
	call 100
	start_portal_again

	# Its calls are counted after its deletion.
	subscribe bob paid
	call 7
	rest DELETE "am/store/v1/applications/$application"
	refused=$(grep -c 429 "$TMP/statuses")
	eventually expect "\"'=ann\",\"free\",$((3 + refused)),3,$refused
\"'=ann\",\"paid\",300,300,0
\"bob\",\"paid\",7,7,0" sums
	expect '"The totals do not reach the end of the month."' notes "$month"
	expect '"The totals do not reach back to the start of the month."' notes "$last_month"
}

# The stream keeps 192 MiB. The portal must not start before it has dropped an event.
test_2_events_that_the_bus_dropped_are_noted() {
	has_gap() { notes "$month" | grep 'may be missing'; }
	eventually fails curl -s "$url"
	as_user gateway "$GATEWAY_PASSWORD" request evt.usage.default.online-store --count 3500 --timeout "${PATIENCE}s" \
		"$(printf '%60000s' '{}')" >/dev/null
	start_portal_again
	eventually has_gap
}

run_tests
