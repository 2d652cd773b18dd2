#!/usr/bin/env bash
# first_call.sh: what a new customer copies from the pages works in a terminal: make portal-browser T=first_call.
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
configure_unset_keys
k patch configmap apim-config -n wso2-system -p "data: {httpsPort: '$https'}" >/dev/null
start_streams
for service in security-svc ratelimit-svc api-svc; do start_service "$service"; done
api_svc_pid=$!
start_pages "$front"

objects_create() {
	local version
	mkdir "$TMP/swagger"
	for version in v1 v2; do
		sed "s/VERSION/$version/; \$a x-wso2-production-endpoints: {urls: ['http://127.0.0.1:$backend']}" \
			tests/integration/portal/data/parcels.yaml >"$TMP/swagger/$version.yaml"
		k create configmap "$version" --from-file="$TMP/swagger/$version.yaml"
	done
	k apply -f deploy/controller-configs/default_security_cr.yaml -f deploy/samples/scenario-19/apikey-security.yaml
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: free},
		 spec: {type: subscription, timeUnit: day, unitTime: 1, requestCount: {limit: 1000}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: business},
		 spec: {type: subscription, timeUnit: day, unitTime: 1, requestCount: {limit: 20000}}}
	END
	k wait --for=condition=Ready --timeout="${PATIENCE}s" ratelimiting,security --all
	eventually k get configmap portal -n wso2-system
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n wso2-system security --all
	k apply -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: online-store}, spec: {replicas: 1, definition: {swaggerConfigmapNames: [v1, v2]},
		 portal: {visibility: public, category: Logistics, scopeGroups: {refund: [finance]},
		          plans: [{name: free, title: Free}, {name: business, title: Business}]}}}
	END
	eventually k get portalapi online-store.2 && stop_listing '{"endpoint": "127.0.0.1"}' online-store
}
diagnose() { k get api online-store -o 'jsonpath={.status.conditions}'; }

objects_create >"$TMP/objects.log" 2>&1 || { cat "$TMP/objects.log"; exit 1; }
run_gateway_with_plans "$front" "$(free_port)" GATEWAY_HTTPS_PORT="$https"
trap 'kill "$gateway" "$nginx_pid"; wait "$gateway"; rm -rf "$TMP"' EXIT

PASSWORD=$(admin_password)
export TMP PASSWORD BUS=$bus PORTAL=https://127.0.0.1:$front BACKEND_PORT=$backend SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"

test_copied_commands_get_200_and_the_pages_explain_refusals() { timeout "$(patience_for 900)" python3 -B tests/integration/portal/first_call.py; }

run_tests
