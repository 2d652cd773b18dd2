#!/usr/bin/env bash
# test_portal_gateway.sh: a gateway that follows the portal: its keys, revoked tokens and API keys, and blocked APIs.
# shellcheck disable=SC2016,SC2317,SC2154 # code of sed; tests are called by name; variables of portal.sh
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

app=0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa client=P_BNV5HRCRYHI4T4HYUTJ4TPQ2Ua
k apply -f - >"$TMP/objects.log" 2>&1 <<END || { cat "$TMP/objects.log"; exit 1; }
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: online-store, namespace: default}
spec: {title: Online-Store, version: v1.0.0, context: /store, state: PUBLISHED, api: online-store}
---
apiVersion: wso2.com/v1alpha1
kind: PortalApplication
metadata: {name: $app, namespace: wso2}
spec: {owner: ann, name: shop window, number: 7, policy: Unlimited, keys: [{type: PRODUCTION, generation: 1, validitySeconds: 3600}]}
END

start_portal
port=${portal##*:}

# A gateway as api-svc runs it for API default/online-store.
mkdir -p "$TMP"/{swagger,credentials}
cat >"$TMP/swagger/store.yaml" <<'END'
openapi: 3.0.0
info: {title: Online-Store, version: v1.0.0}
x-wso2-basePath: /store
x-wso2-endpoint-implementation-type: MOCKED_OAS
components: {securitySchemes: {jwt: {type: http, scheme: bearer}}}
paths:
  /products: {get: {security: [{jwt: []}, {till: []}], responses: {'200': {content: {application/json: {example: []}}}}}}
  /prices: {get: {security: [{till: []}], responses: {'200': {content: {application/json: {example: []}}}}}}
END
echo '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "'"$(printf '%064d' 1)"'"}]}' >"$TMP/credentials/till.json"
cat >"$TMP/conf.json" <<END
{"securities": [{"name": "default-security-jwt", "type": "JWT", "issuers": [
	{"issuer": "$portal/oauth2/token", "audience": "http://org.wso2.apimgt/gateway", "jwksUrl": "$portal/oauth2/jwks"}]},
	{"name": "till", "type": "apiKey"}], "settings": {},
	"policies": {"subscriptionPolicies": [{"starter": {"count": 2, "unitTime": 2, "timeUnit": "day"}}, {"business": {"count": 1000, "unitTime": 2, "timeUnit": "day"}}]}}
END
"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.json" --out "$TMP" >"$TMP/compile.log" 2>&1 || { cat "$TMP/compile.log"; exit 1; }
http=$(free_port) keys=$(curl -sf --max-time "$PATIENCE" "$portal/oauth2/jwks")
start_gateway() { run_gateway "$http" GATEWAY_WORKERS=2 PORTAL_LIVE_URL="$portal/gateway/live" PORTAL_ISSUER="$portal/oauth2/token" PORTAL_KEYS="$keys"; }
has_ended() { ! kill -0 "$1"; }
stop() {
	kill "$1"
	eventually has_ended "$1"
}
resume_portal() {
	start_portal again "127.0.0.1:$port" "http://127.0.0.1:$port"
	portal=http://127.0.0.1:$port
}
# Each test has a portal and a gateway of its own. They have ended before the next test takes their ports.
begin() {
	trap 'jobs -rp | xargs -r kill; wait' EXIT
	resume_portal
	start_gateway
}
stop "$portal_pid"

# The consumer secret of $app, which test_portal_tokens.sh explains.
hmac() { openssl dgst -sha256 -mac HMAC -macopt "hexkey:$1" -binary; }
master=$(k get secret -n wso2 wso2apim-keys -o 'jsonpath={.data.master}' | base64 -d | xxd -p -c 64)
secret=$(printf '%s PRODUCTION 1' "$app" | hmac "$(printf 'mac client secret' | hmac "$master" | xxd -p -c 64)" | basenc --base64url -w0 | tr -d =)

token() { curl -s --max-time "$PATIENCE" -u "$client:$secret" -d grant_type=client_credentials "$portal/oauth2/token" | jq -r .access_token; }
revoke() { curl -sf --max-time "$PATIENCE" -u "$client:$secret" -d "token=$1" "$portal/revoke"; }
fault() { curl -s -H "Authorization: Bearer $1" "http://127.0.0.1:$http/store/products" | jq -r 'if type == "array" then "none" else .fault.code end'; }
# Two workers answer.
has_fault() { for _ in {1..8}; do [[ $(fault "$2") == "$1" ]] || return 1; done; }

# store METHOD PATH [BODY]: as the local user, who may change all applications.
store() { ask "$1" "/api/am/store/v1/$2" -H "Authorization: Bearer $rest" -H 'Content-Type: application/json' -d "${3:-{\}}"; }
login() {
	local password client
	password=$(k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d)
	client=$(ask POST /client-registration/v0.17/register -u "admin:$password" -H 'Content-Type: application/json' -d '{"clientName": "test"}' |
		jq -r '.clientId + ":" + .clientSecret')
	rest=$(ask POST /oauth2/token -u "$client" -d grant_type=password -d username=admin -d "password=$password" -d scope=apim:subscribe | jq -r .access_token)
}
status_of() { curl -s -o /dev/null -w '%{http_code}' -H "api_key: $1" "http://127.0.0.1:$http/store/prices"; }
has_status() { for _ in {1..8}; do [[ $(status_of "$2") == "$1" ]] || return 1; done; }

test_api_key_is_accepted_until_it_is_revoked() {
	local api early key other
	begin
	eventually login
	early=$(store POST "applications/$app/api-keys/PRODUCTION/generate" | jq -r .apikey)
	api=$(store GET apis | jq -r '.list[0].id')
	store POST subscriptions '{"applicationId": "'"$app"'", "apiId": "'"$api"'"}' >/dev/null
	status_is 201
	key=$(store POST "applications/$app/api-keys/PRODUCTION/generate" '{"validityPeriod": 3600}' | jq -r .apikey)
	other=$(store POST "applications/$app/api-keys/PRODUCTION/generate" | jq -r .apikey)
	has_status 200 "$key"
	has_status 403 "$early"
	has_status 401 "$(token)"
	store POST "applications/$app/api-keys/PRODUCTION/revoke" '{"apikey": "'"$key"'"}' >/dev/null
	status_is 200
	eventually has_status 401 "$key"
	stop "$gateway"
	start_gateway
	has_status 401 "$key"
	has_status 200 "$other"
	stop "$portal_pid"
	resume_portal
	has_status 401 "$key"
	store DELETE "subscriptions/$(store GET "subscriptions?applicationId=$app" | jq -r '.list[0].subscriptionId')" >/dev/null
	status_is 200
	eventually has_status 401 "$other"
}

test_leaked_key_is_revoked_in_one_step_and_found_in_the_log() {
	local application key other id
	begin
	eventually login
	application=$(store POST applications '{"name": "careless"}' | jq -r .applicationId)
	store POST subscriptions '{"applicationId": "'"$application"'", "apiId": "'"$(store GET apis | jq -r '.list[0].id')"'"}' >/dev/null
	key=$(store POST "applications/$application/api-keys/PRODUCTION/generate" | jq -r .apikey)
	other=$(store POST "applications/$application/api-keys/PRODUCTION/generate" | jq -r .apikey)
	eventually has_status 200 "$key"

	apictl() { HOME=$TMP/publisher "$bin/apictl" "$@"; }
	# is_refused TEXT KEY
	is_refused() {
		local status=0
		apictl key revoke --verbose <<<"$2" >"$TMP/said" 2>&1 || status=$?
		same 1 "$status"
		grep -F "$1" "$TMP/said"
		fails grep POST "$TMP/said"
	}
	mkdir "$TMP/publisher"
	apictl add-env -e down --apim="http://127.0.0.1:$(free_port)"
	is_refused 'no reachable portal' "$key"
	apictl add-env -e k8s --apim="$portal"
	k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d | apictl login k8s -u admin --password-stdin
	is_refused 'no reachable portal' "$(printf '{"kid":"other"}' | basenc --base64url).${key#*.}"
	is_refused 'one key' "$key $other"
	is_refused "$(printf apim_example | sha256sum | cut -c1-64)" apim_example
	is_refused stop-a-leaked-credential apim_pat_example
	is_refused '{claim: jti, values: ["P_' "$(token)"

	id=$(apictl key revoke <<<"$key" | sed -n 's/^Revoked key \([^ ]*\) of application "careless".*/\1/p')
	eventually has_status 401 "$key"
	has_status 200 "$other"
	is_logged() { grep -hF "\"key_id\":\"$id\"" "$TMP"/gateway*.log | grep "\"status\":$1.*\"application\":\"careless\""; }
	eventually is_logged 200
	eventually is_logged 401
	grep "what=apikey.revoked user=admin .*$id" "$TMP/again.log"
	fails grep -F "${key##*.}" "$TMP/again.log"
	store PUT "applications/$application" '{"description": "more careful now"}' >/dev/null
	grep "what=PUT user=admin .*/applications/$application" "$TMP/again.log"
}

test_plan_is_enforced_and_a_new_one_applies_to_the_same_key() {
	local application subscription key
	begin
	eventually login
	k patch portalapi online-store --type=merge -p '{"spec": {"plans": [{"name": "starter"}, {"name": "business"}]}}'
	has_plans() { store GET throttling-policies/subscription | grep business; }
	eventually has_plans
	application=$(store POST applications '{"name": "till"}' | jq -r .applicationId)
	subscription=$(store POST subscriptions '{"applicationId": "'"$application"'", "apiId": "'"$(store GET apis | jq -r '.list[0].id')"'"}' | jq -r .subscriptionId)
	key=$(store POST "applications/$application/api-keys/PRODUCTION/generate" | jq -r .apikey)
	same '200 200 429' "$(status_of "$key") $(status_of "$key") $(status_of "$key")"
	store PUT "subscriptions/$subscription" '{"throttlingPolicy": "business"}' >/dev/null
	k patch portalapi online-store --type=merge -p '{"spec": {"plans": null}}'
	eventually has_status 200 "$key"
}

test_key_outlasts_a_release_and_a_block_applies_beside_another_document() {
	local application key
	begin
	eventually login
	has_identity() { k get configmaps -n wso2 -o 'jsonpath={.items[*].data.documents}' | grep -F "$1"; }
	k patch portalapi online-store --type=merge -p '{"spec": {"version": "v0.9"}}'
	eventually has_identity v0.9
	application=$(store POST applications '{"name": "early"}' | jq -r .applicationId)
	store POST subscriptions '{"applicationId": "'"$application"'", "apiId": "'"$(store GET apis | jq -r '.list[0].id')"'"}' >/dev/null
	key=$(store POST "applications/$application/api-keys/PRODUCTION/generate" | jq -r .apikey)
	k patch portalapi online-store --type=merge -p '{"spec": {"version": "v1.0.0"}}'
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: online-store.2, namespace: default}, spec: {title: Stock, version: v1, context: /stock, api: online-store}}
	END
	eventually has_identity /stock
	stop "$gateway"
	start_gateway
	eventually has_status 200 "$key"
	k patch portalapi online-store --type=merge -p '{"spec": {"state": "BLOCKED"}}'
	eventually has_status 401 "$key"
	k delete portalapi online-store.2
	k patch portalapi online-store --type=merge -p '{"spec": {"state": "PUBLISHED"}}'
	eventually has_status 200 "$key"
}

# Each line of the manual as it is, but for the portal's URL.
test_walkthrough_of_the_manual_works() {
	begin
	eventually login
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store, namespace: default}, spec: {replicas: 1, definition: {swaggerConfigmapNames: [store]}}}
	END
	k patch api online-store --subresource=status --type=merge -p '{"status": {"endpoint": "127.0.0.1"}}'
	k patch portalapi online-store --type=merge -p '{"spec": {"scheme": "http", "port": '"$http"'}}'
	has_url() { store GET "apis/$(store GET apis | jq -r '.list[0].id')" | jq -e '.endpointURLs[0].URLs.http'; }
	eventually has_url
	sed -n '/^## From a registration/,/^## Search/p' docs/reference/portal-rest.md | sed -n '/^```sh/,/^```/{/^```/d; s|^PORTAL=.*|PORTAL='"$portal"'|; p}' >"$TMP/manual.sh"
	{
		echo 'set -euo pipefail'
		cat "$TMP/manual.sh"
	} >"$TMP/run.sh"
	bash -x "$TMP/run.sh" >"$TMP/manual.out"
	cat "$TMP/manual.out"
	[[ $(tail -c 4 "$TMP/manual.out") == '[][]' ]]
}

test_revoked_token_and_blocked_api_are_refused_also_without_the_portal() {
	local first second
	begin
	eventually login
	has_fault 900908 "$(token)" # the Security has no validateSubscription, but the portal has signed the token
	store POST subscriptions '{"applicationId": "'"$app"'", "apiId": "'"$(store GET apis | jq -r '.list[0].id')"'"}' >/dev/null
	status_is 201
	first=$(token) second=$(token)
	eventually has_fault none "$first"
	has_fault none "$second"
	revoke "$first"
	eventually has_fault 900901 "$first"
	has_fault none "$second"
	k patch portalapi online-store --type=merge -p '{"spec": {"state": "BLOCKED"}}'
	eventually has_fault 900907 "$second"
	stop "$portal_pid"
	eventually grep -q 'portal .* connection failed' "$TMP/gateway.log"
	has_fault 900907 "$second"
	has_fault 900901 "$first"
	resume_portal
	k patch portalapi online-store --type=merge -p '{"spec": {"state": "PUBLISHED"}}'
	eventually has_fault none "$second"
	has_fault 900901 "$first"
}

run_tests
