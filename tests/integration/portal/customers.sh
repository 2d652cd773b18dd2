#!/usr/bin/env bash
# customers.sh: a customer's way from registration to an invoice, with Keycloak, a mail server, a gateway and a browser: make portal-browser.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
# shellcheck source=tests/integration/support/browser.sh
. tests/integration/support/browser.sh

front=$(free_port) http=$(free_port) https=$(free_port) smtp=$(free_port) keycloak=127.0.0.1:$(free_port)
# By TERM: its script passes that on to Java.
setpriv --pdeathsig TERM -- deploy/local/tools/keycloak.sh "$keycloak" >"$TMP/keycloak.log" 2>&1 &
start smtp build/tools/smtp/bin/python tests/integration/support/mail_server.py "$smtp" "$TMP"

install_operator
configure_unset_keys
k patch configmap apim-config -n wso2-system -p "data: {httpsPort: '$https'}" >/dev/null
start_streams
for service in security-svc ratelimit-svc api-svc; do start_service "$service"; done
api_svc_pid=$!
start_pages "$front"

mkdir "$TMP/swagger"
cp tests/integration/portal/data/store.yaml "$TMP/swagger"

# Windows of two days, so that midnight does not end them.
objects_create() {
	connect "issuer=http://$keycloak/realms/shop" clientId=portal publishers=api-makers defaultRole=customer
	k create configmap portal-mail -n wso2 --from-literal="server=smtp://127.0.0.1:$smtp" --from-literal=tls=none --from-literal=from=apis@example.com
	k create configmap portal-brand -n wso2 --from-literal='color=#b3122f' --from-literal=$'billing.md=# Billing\n\n## Refunds\n\nThey take a week.'
	k apply -f deploy/controller-configs/default_security_cr.yaml
	k apply -f deploy/samples/scenario-19/apikey-security.yaml
	k create configmap store --from-file="$TMP/swagger"
	k create configmap payroll --from-literal='a.yaml={openapi: 3.0.0, info: {title: Payroll, version: v1}, x-wso2-basePath: /payroll,
		x-wso2-production-endpoints: {urls: ["http://payroll"]}, paths: {/salaries: {get: {}}}}'
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: free},
		 spec: {type: subscription, description: To **try** it., timeUnit: day, unitTime: 2, requestCount: {limit: 2}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: business},
		 spec: {type: subscription, description: For shops in production., timeUnit: day, unitTime: 2, requestCount: {limit: 20000}}}
	END
	k wait --for=condition=Ready --timeout="${PATIENCE}s" ratelimiting,security --all
	eventually k get configmap portal -n wso2-system
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n wso2-system security --all
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store}, spec: {replicas: 1, definition: {configmapName: store},
		 portal: {plans: [{name: free, title: Free trial, customers: true, onePerOwner: true},
		                  {name: business, title: Business, customers: true, approval: true}, {name: Unlimited}]}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: payroll}, spec: {replicas: 1, definition: {configmapName: payroll}}}
	END
	stop_listing '{"endpoint": "127.0.0.1"}' online-store payroll
}

realm_create() {
	local token
	PATIENCE=$(patience_for 600) eventually curl -sf --max-time 5 "http://$keycloak/realms/master"
	token=$(curl -sf "http://$keycloak/realms/master/protocol/openid-connect/token" -d grant_type=password -d client_id=admin-cli \
		-d username=admin -d password=admin | jq -r .access_token)
	curl -sSf "http://$keycloak/admin/realms" -H "Authorization: Bearer $token" -H 'Content-Type: application/json' -d @- <<-END
		{"realm": "shop", "enabled": true, "registrationAllowed": true, "verifyEmail": true, "groups": [{"name": "api-makers"}],
		 "smtpServer": {"host": "127.0.0.1", "port": "$smtp", "from": "id@example.com"},
		 "users": [{"username": "ann", "enabled": true, "firstName": "A", "lastName": "B", "email": "ann@example.com", "emailVerified": true,
		            "credentials": [{"type": "password", "value": "ann"}], "groups": ["/api-makers"]}],
		 "clients": [{"clientId": "portal", "publicClient": true, "redirectUris": ["https://127.0.0.1:$front/auth/*"], "protocolMappers": [
		  {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
		   "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}]}]}
	END
}

# Keycloak's first responses can take longer than the portal waits.
realm_warm_up() {
	local url=http://$keycloak/realms/shop
	curl -sSf "$url/.well-known/openid-configuration" "$url/protocol/openid-connect/certs" &&
		curl -sSf "$url/protocol/openid-connect/token" -d grant_type=password -d client_id=admin-cli -d scope=openid -d username=ann -d password=ann
}

{ objects_create && realm_create && realm_warm_up; } >"$TMP/objects.log" 2>&1 || { cat "$TMP/objects.log"; tail "$TMP/keycloak.log"; exit 1; }
run_gateway_with_plans "$front" "$http" GATEWAY_HTTPS_PORT="$https"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT

export TMP PORTAL=https://127.0.0.1:$front GATEWAY=http://127.0.0.1:$http SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"

test_a_customer_registers_and_keeps_one_key_through_plans_and_a_suspension() { timeout "$(patience_for 900)" python3 -B tests/integration/portal/customers.py; }

run_tests
