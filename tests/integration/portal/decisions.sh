#!/usr/bin/env bash
# decisions.sh: a decision on an old page changes nothing, and the pages show what is so: make portal-browser T=decisions.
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

front=$(free_port) provider=$(free_port) smtp=$(free_port)
install_operator
configure_unset_keys
start_streams
for service in security-svc ratelimit-svc api-svc; do start_service "$service"; done
start_pages "$front"
trap 'kill "$nginx_pid"; rm -rf "$TMP"' EXIT

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=provider -addext 'subjectAltName=IP:127.0.0.1' \
	-keyout "$TMP/provider.key" -out "$TMP/provider.crt" 2>/dev/null
start provider python3 tests/integration/support/openid_double.py "$provider" "$TMP/provider.crt" "$TMP/provider.key" --email
start smtp build/tools/smtp/bin/python tests/integration/support/mail_server.py "$smtp" "$TMP"

# ann and sam are publishers, and bob and cat are customers.
objects_create() {
	local plan
	k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret'
	connect "issuer=https://127.0.0.1:$provider" clientId=portal "ca.crt=$(cat "$TMP/provider.crt")" $'publishers=api-makers\nteam-shop' customers=sales
	k create configmap portal-mail -n wso2 --from-literal="server=smtp://127.0.0.1:$smtp" --from-literal=tls=none --from-literal=from=apis@example.com
	k apply -f deploy/controller-configs/default_security_cr.yaml
	k create configmap store --from-literal='store.yaml={openapi: 3.0.0, info: {title: Online-Store, version: v1, contact: {email: shop@example.com}},
		x-wso2-basePath: /store, x-wso2-production-endpoints: {urls: ["http://store"]},
		paths: {/products: {get: {summary: All products}}, /refunds: {post: {summary: Refund, x-scope: refund}}}}'
	for plan in free:5 business:20000 staff:777; do
		k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: ${plan%:*}},
			spec: {type: subscription, timeUnit: day, unitTime: 1, requestCount: {limit: ${plan#*:}}}}"
	done
	k wait --for=condition=Ready --timeout="${PATIENCE}s" ratelimiting --all
	eventually k get configmap portal -n wso2-system
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n wso2-system security --all
}

objects_create >"$TMP/objects.log" 2>&1 || { cat "$TMP/objects.log"; exit 1; }
PASSWORD=$(admin_password)
export TMP PASSWORD BUS=$bus PORTAL=https://127.0.0.1:$front SHOTS=${SHOTS:-$bin/../screenshots}
mkdir -p "$SHOTS"

test_old_pages_change_nothing_and_new_ones_show_the_present_state() { timeout "$(patience_for 900)" python3 -B tests/integration/portal/decisions.py; }

run_tests
