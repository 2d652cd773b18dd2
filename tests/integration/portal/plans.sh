#!/usr/bin/env bash
# plans.sh: plans, teams and deprecation, from the manifests through the services to a browser and a real gateway: make portal-browser.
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

front=$(free_port) http=$(free_port) provider=$(free_port)
mkdir -p "$TMP"/{front,swagger}

install_operator
configure_unset_keys
start_streams
for service in security-svc ratelimit-svc api-svc; do start_service "$service"; done
start_portal portal "$TMP/front/http.sock" "https://127.0.0.1:$front"
start_nginx "$TMP/front" "$front" "$(free_port)"

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=provider -addext 'subjectAltName=IP:127.0.0.1' \
	-keyout "$TMP/provider.key" -out "$TMP/provider.crt" 2>/dev/null
start provider python3 tests/integration/support/openid_double.py "$provider" "$TMP/provider.crt" "$TMP/provider.key"

# document VERSION
document() {
	cat <<-END
		{openapi: 3.0.0, info: {title: Online-Store, version: $1, description: What the shop sells.}, x-wso2-basePath: /store/$1,
		 x-wso2-endpoint-implementation-type: MOCKED_OAS, x-apim-cost: {header: X-Credits},
		 paths: {/products: {get: {summary: All products, responses: {'200': {description: OK, content: {application/json: {example: []}}}}}}}}
	END
}

# Windows of two days, so that midnight does not end them.
objects_create() {
	k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret'
	connect "issuer=https://127.0.0.1:$provider" clientId=portal "ca.crt=$(cat "$TMP/provider.crt")" publishers=api-makers \
		namespacePublishers=team-shop=default defaultRole=subscriber
	k apply -f deploy/api-portal/portal.yaml -f deploy/team/roles.yaml
	k create serviceaccount author
	k create rolebinding author --role=apim-author --serviceaccount=default:author
	k config view --raw -o json | jq --arg token "$(k create token author)" '.users[0].user = {$token}' >"$TMP/author"
	k apply -f deploy/controller-configs/default_security_cr.yaml
	k create configmap store-v1 --from-literal="store.yaml=$(document v1)"
	k create configmap store-v2 --from-literal="store.yaml=$(document v2)"
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: starter},
		 spec: {type: subscription, description: <i>To try it</i>, timeUnit: day, unitTime: 2, requestCount: {limit: 5}, cost: {limit: 9000}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: business},
		 spec: {type: subscription, description: For shops in production., timeUnit: day, unitTime: 2, requestCount: {limit: 20000},
		        bandwidth: {dataAmount: '2', dataUnit: GB}}}
	END
	k wait --for=condition=Ready --timeout="${PATIENCE}s" ratelimiting --all
	eventually k get configmap portal -n wso2-system
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n wso2-system security --all
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store}, spec: {replicas: 1, definition: {configmapName: store-v1},
		 portal: {visibility: public, plans: [{name: starter}, {name: business, approval: true}, {name: Gold, approval: true}]}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store-v2}, spec: {replicas: 1, definition: {configmapName: store-v2}}}
	END
	eventually k get portalapi online-store online-store-v2
}

objects_create >"$TMP/objects.log" 2>&1 || { cat "$TMP/objects.log"; exit 1; }
document v1 >"$TMP/swagger/store.yaml"
run_gateway_with_plans "$front" "$http"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT

export TMP APICTL=$bin/apictl PORTAL=https://127.0.0.1:$front GATEWAY=http://127.0.0.1:$http SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"

test_a_team_changes_its_plan_and_learns_of_a_deprecation() { timeout "$(patience_for 900)" python3 -B tests/integration/portal/plans.py; }

run_tests
