#!/usr/bin/env bash
# The catalogue of 1,000 APIs in Chromium: a real API server, and portal-svc behind its nginx with TLS. Prints a table. run.sh runs it.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
[[ -n ${APISERVER:-} ]] || exec "$here/../../tests/integration/support/with-apiserver.sh" "$here/pages.sh"
# shellcheck source=tests/integration/support/shell.sh
. "$here/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

jq -nc 'range(1000) | {apiVersion: "wso2.com/v1alpha1", kind: "PortalAPI", metadata: {name: "api-\(.)"},
	spec: {title: "Service \(.)", version: "v1", context: "/service-\(.)", api: "api-\(.)", visibility: "public", description: ("What it does. " * 70),
		operations: [range(20) | {method: "GET", path: "/orders-\(.)/{id}", summary: "One order of kind \(.)"}]}}' | k create --validate=false -f - >/dev/null
front=$(free_port)
start_portal portal "$TMP/http.sock" "https://127.0.0.1:$front"
start_nginx "$TMP" "$front" "$(free_port)"
eventually curl -skf "https://127.0.0.1:$front/oauth2/jwks"
TMP=$TMP PORTAL=https://127.0.0.1:$front PYTHONPATH=tests/integration/portal /usr/bin/python3 -B "$here/pages.py"
