#!/usr/bin/env bash
# keys.sh: an API key's move to a new version in a browser, and a leak of the portal's Secret: make portal-browser T=keys.
# shellcheck disable=SC2317,SC2016 # tests are called by name; code of sed and jq
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

front=$(free_port) http=$(free_port)
export TMP PORTAL=https://127.0.0.1:$front GATEWAY=http://127.0.0.1:$http SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$TMP"/{front,swagger,credentials} "$SHOTS"

install_operator
start_bus
start_portal portal "$TMP/front/http.sock" "$PORTAL"
start_nginx "$TMP/front" "$front" "$(free_port)"
trap 'kill "$nginx_pid"; rm -rf "$TMP"' EXIT
k apply -f deploy/api-portal/portal.yaml >/dev/null
start_listing

# The API pins an image, so that api-svc writes its Deployment without a build.
api_create() {
	local version
	k patch configmap controller-config -n wso2-system -p '{"data": {"imagesWithCredentials": "registry.example/store"}}'
	for version in v1 v2; do
		cat >"$TMP/swagger/$version.yaml" <<-END
			{openapi: 3.0.0, info: {title: Store, version: $version}, x-wso2-basePath: /$version, x-wso2-endpoint-implementation-type: MOCKED_OAS,
			 paths: {/products: {get: {responses: {'200': {description: OK, content: {application/json: {example: []}}}}}}}}
		END
		k create configmap "$version" --from-file="$TMP/swagger/$version.yaml"
	done
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: keys}, spec: {type: apiKey}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store}, spec: {replicas: 1, definition: {swaggerConfigmapNames: [v1, v2]},
		 security: [default-security-jwt, keys], image: 'registry.example/store:1'}}
	END
	cat >"$TMP/conf.yaml" <<-END
		api: {security: [default-security-jwt, keys]}
		securities: [{name: default-security-jwt, type: JWT, issuers: [{issuer: '$PORTAL/oauth2/token', validateSubscription: true,
		  audience: 'http://org.wso2.apimgt/gateway', jwksUrl: '$PORTAL/oauth2/jwks', jwksCa: $(jq -Rs . "$TMP/front/tls.crt")}]}, {name: keys, type: apiKey}]
	END
	printf '{"type": "apikey", "entries": [{"validateAllowedAPIs": false, "key": "%064d"}]}' 1 >"$TMP/credentials/keys.json"
	"$bin/toolkit" compile --swagger "$TMP/swagger" --conf "$TMP/conf.yaml" --out "$TMP" &&
		eventually k get deployment/online-store portalapi/online-store.2
}
diagnose() { k get api online-store -o 'jsonpath={.status.conditions}'; }
api_create >"$TMP/objects.log" 2>&1 || { cat "$TMP/objects.log"; exit 1; }

# Starts a gateway with the keys that api-svc has given the Deployment.
pod_start() {
	rm -rf "$TMP/run"
	run_gateway "$http" GATEWAY_WORKERS=1 PORTAL_ISSUER="$PORTAL/oauth2/token" PORTAL_LIVE_URL="$PORTAL/gateway/live" PORTAL_CA="$(cat "$TMP/front/tls.crt")" \
		PORTAL_KEYS="$(k get deployment online-store -o 'jsonpath={..env[?(@.name=="PORTAL_KEYS")].value}')"
	trap pod_stop EXIT
}
pod_stop() {
	kill "$gateway"
	wait "$gateway"
}

test_key_moves_to_a_new_version_and_dialogs_name_what_stops() {
	pod_start
	PASSWORD=$(admin_password) timeout "$(patience_for 400)" python3 -B tests/integration/portal/keys.py
}

# ---- a leak ----

post() { curl -sk --max-time "$PATIENCE" "${@:2}" "$PORTAL$1"; }
store() { post "/api/am/store/v1/$1" -H "Authorization: Bearer $rest" -H 'Content-Type: application/json' "${@:2}"; }
login() {
	local client
	client=$(post /client-registration/v0.17/register -u "admin:$(admin_password)" --json '{"clientName": "test"}' | jq -r '.clientId + ":" + .clientSecret')
	rest=$(post /oauth2/token -u "$client" -d grant_type=password -d username=admin -d "password=$(admin_password)" -d scope=apim:subscribe | jq -er .access_token)
}
token_of() { post /oauth2/token -u "$1" -d grant_type=client_credentials | jq -er .access_token; }
key_of() { store "applications/$1/api-keys/PRODUCTION/generate" -d '{}' | jq -er .apikey; }
# gets STATUS HEADER
gets() { same "$1" "$(curl -s --max-time "$PATIENCE" -o /dev/null -w '%{http_code}' -H "$2" "$GATEWAY/v2/products")"; }

# signed_with ENTRY HEADER_FROM CLAIMS_FROM: prints a JWT from the parts of two others, signed with that key of the leaked Secret.
signed_with() {
	local text
	text=${2%%.*}.$(cut -d. -f2 <<<"$3")
	jq -r --arg entry "$1" '.data[$entry] | @base64d' "$TMP/leaked.json" >"$TMP/leaked.pem"
	echo "$text.$(printf %s "$text" | openssl dgst -sha256 -sign "$TMP/leaked.pem" | basenc --base64url -w0 | tr -d =)"
}

# Runs the nth block of commands of the manual's procedure.
manual_run() {
	eval "$(sed -n '/^## Replace the portal/,$p' docs/how-to/stop-a-leaked-credential.md | awk -v n="$1" '/^```/ { fences++; next } fences == 2 * n - 1')"
}

test_leak_of_the_secret_ends_with_the_procedure_of_the_manual() {
	local application client token key
	pod_start
	login
	application=$(store applications -d '{"name": "leak"}' | jq -er .applicationId)
	store subscriptions -f -d "$(store apis | jq --arg id "$application" '{applicationId: $id, apiId: (.list[] | select(.version == "v2").id)}')"
	client=$(store "applications/$application/generate-keys" -d '{"keyType": "PRODUCTION"}' | jq -r '.consumerKey + ":" + .consumerSecret')
	token=$(token_of "$client") key=$(key_of "$application")
	k get secret wso2apim-keys -n wso2 -o json >"$TMP/leaked.json"
	gets 200 "Authorization: Bearer $(signed_with current.pem "$token" "$token")"
	gets 200 "api_key: $(signed_with api-keys.pem "$key" "$key")"
	gets 401 "Authorization: Bearer $(signed_with api-keys.pem "$key" "$token")"
	gets 401 "api_key: $(signed_with current.pem "$token" "$key")"

	kill -STOP "$api_svc_pid"
	manual_run 1
	expect 'Deployment default/online-store' manual_run 2
	kill -CONT "$api_svc_pid"
	eventually expect '' manual_run 2
	pod_stop
	pod_start
	gets 401 "Authorization: Bearer $token"
	gets 401 "api_key: $key"
	fails token_of "$client"
	same 401 "$(store applications -o /dev/null -w '%{http_code}')"

	login
	client=$(store "applications/$application/keys/PRODUCTION/regenerate-secret" -d '{}' | jq -r '.consumerKey + ":" + .consumerSecret')
	gets 200 "Authorization: Bearer $(token_of "$client")"
	gets 200 "api_key: $(key_of "$application")"
}

run_tests
